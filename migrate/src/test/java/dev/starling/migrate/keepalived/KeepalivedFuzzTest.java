package dev.starling.migrate.keepalived;

import com.code_intelligence.jazzer.junit.DictionaryEntries;
import com.code_intelligence.jazzer.junit.FuzzTest;

class KeepalivedFuzzTest {
  @DictionaryEntries({
    "vrrp_instance i {",
    "vrrp_script s {",
    "vrrp_track_process p {",
    "vrrp_sync_group g {",
    "group {",
    "virtual_server 192.0.2.1 80 {",
    "real_server ",
    "lb_kind DR",
    "lb_algo sh",
    "TCP_CHECK {",
    "HTTP_GET { url { path /",
    "MISC_CHECK { misc_path ",
    "virtual_ipaddress {",
    "unicast_peer {",
    "unicast_src_ip ",
    "track_script {",
    "track_process {",
    "track_interface {",
    "priority ",
    "state MASTER",
    "nopreempt",
    "preempt_delay ",
    "weight -",
    " reverse",
    "script ",
    "process ",
    "quorum ",
    "user ",
    "notify ",
    "notify_backup ",
    "interface ",
    " dev ",
    "include ",
    "d/*",
    "@a ",
    "@^a ",
    "$A=",
    "${A}",
    "~SEQ(A,1,3) ",
    "~LST(A,1,2) ",
    "{{ a }}",
    "192.0.2.1",
    "2001:db8::1/64",
    "\\x0a}\\x0a",
    "\\x5c\\x0a",
    "\\x0c",
    "\\x22"
  })
  @FuzzTest
  void anyFilesGiveGoodSettingsOrAClearError(byte[] bytes) {
    ImportCheck.check(bytes);
  }
}
