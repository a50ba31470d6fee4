---
- name: Run Starling
  hosts: starling
  become: true
  gather_facts: false
  serial: 1
  roles:
    - starling
