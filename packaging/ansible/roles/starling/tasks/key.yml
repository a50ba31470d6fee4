---
# A new key would split a cluster, so a peer that cannot be reached stops the play.
- name: Find a key for a host that has none
  when: starling_key | length == 0 and starling_files.results[0].content is not defined
  no_log: true
  block:
    - name: Read the keys of the peers
      ansible.builtin.slurp:
        src: /etc/starling/key
      delegate_to: "{{ item }}"
      loop: "{{ starling_hosts }}"
      register: starling_peer_keys
      failed_when: >-
        starling_peer_keys.content is not defined
        and 'not found' not in starling_peer_keys.msg | default('') | lower

    - name: Make a key, in case they have none
      ansible.builtin.command: starling keygen
      register: starling_new_key
      changed_when: false
      check_mode: false

- name: Write the key, and explain a failure that no_log hides
  block:
    - name: Write the key
      vars:
        starling_found: >-
          {{ (starling_files.results[:1] + starling_peer_keys.results | default([]))
             | selectattr('content', 'defined') | map(attribute='content') | map('b64decode') | list }}
      ansible.builtin.copy:
        content: "{{ (starling_key or starling_found | first | default(starling_new_key.stdout)) | trim }}\n"
        dest: /etc/starling/key
        owner: root
        group: "{{ starling_group }}"
        mode: "0640"
        # Only settings can name the key to test.
        validate: >-
          sh -c 'echo "{node: test, bind: 127.0.0.1, oneNodeCluster: true, keyFile: \"$0\"}"
          | starling check /dev/stdin' %s
      register: starling_key_file
      no_log: true
      diff: false
  rescue:
    - name: Explain the hidden failure
      ansible.builtin.fail:
        msg: >-
          Cannot write /etc/starling/key. starling_group must exist,
          and starling_key must be the output of `starling keygen`.
