---
- name: Require a key, and one host at a time
  ansible.builtin.assert:
    that:
      - starling_key | length > 0
      - ansible_play_batch | length == 1
    fail_msg: "Set starling_key, and give the play `serial: 1`."
    quiet: true

- name: Read the state before the change
  ansible.builtin.command: starling status --json
  register: starling_before
  changed_when: false
  failed_when: false
  check_mode: false

- name: Install the package
  when: starling_package | length > 0
  block:
    - name: Copy the package
      ansible.builtin.copy:
        src: "{{ starling_package }}"
        dest: /var/cache/starling.deb
        mode: "0644"

    # An upgrade restarts a running speaker.
    - name: Install the copy
      ansible.builtin.apt:
        deb: /var/cache/starling.deb

- name: Install the key
  block:
    - name: Write the key
      ansible.builtin.copy:
        content: "{{ starling_key | trim }}\n"
        dest: /etc/starling/key
        owner: root
        group: "{{ starling_group }}"
        mode: "0640"
        # Only settings can name the key to test.
        validate: >-
          sh -c 'echo "{node: test, bind: 127.0.0.1, oneNodeCluster: true, keyFile: \"$0\"}"
          | starling check /dev/stdin' %s
      no_log: true
      diff: false
  rescue:
    - name: Explain the hidden failure
      ansible.builtin.fail:
        msg: >-
          Cannot write /etc/starling/key. Starling must be installed, starling_group must exist,
          and starling_key must be the output of `starling keygen`.

- name: Write the settings
  ansible.builtin.template:
    src: "{{ starling_template }}"
    dest: /etc/starling/starling.yaml
    owner: root
    group: "{{ starling_group }}"
    mode: "0640"
    validate: starling check --as /etc/starling/starling.yaml %s
  register: starling_settings

# A reload cannot apply every setting, and a restart keeps the IPs.
- name: Run the speaker
  ansible.builtin.systemd:
    name: starling
    enabled: true
    state: "{{ 'restarted' if starling_settings.changed else 'started' }}"

# Not the verdict: a first host lacks its peers, and a change may be the repair of an outage.
- name: Wait until the speaker has as many peers as before
  ansible.builtin.command: starling status --json
  vars:
    starling_old: "{{ starling_before.stdout | default('{}', true) | from_json }}"
    starling_new: "{{ starling_after.stdout | default('{}', true) | from_json }}"
    starling_members: "{{ starling_old.view.members | default([]) | length }}"
  register: starling_after
  until:
    - starling_after.rc == 0
    - starling_new.state.name != 'SETTLING'
    - starling_new.view.members | length >= [starling_members | int, starling_new.expected] | min
  retries: 15
  delay: 2
  changed_when: false
  when: not ansible_check_mode
