---
- name: Copy the package
  ansible.builtin.copy:
    src: "{{ starling_package }}"
    dest: /var/cache/starling.deb
    mode: "0644"
  register: starling_copy

# A fresh image has no lists. A host without a mirror may have the dependencies already.
- name: Update the package lists # noqa: no-handler
  ansible.builtin.apt:
    update_cache: true
    update_cache_retries: 1
  changed_when: false
  failed_when: false
  when: starling_copy is changed or starling_before.rc != 0

# An upgrade or a rollback restarts a running speaker.
- name: Install the copy
  ansible.builtin.apt:
    deb: /var/cache/starling.deb
    allow_downgrade: true
  register: starling_apt
  when: not (ansible_check_mode and starling_copy is changed)
