<?xml version="1.0" encoding="utf-8"?>
<service>
  <short>Starling</short>
  <description>Encrypted heartbeats between the hosts that share service IPs through Starling.</description>
  <port protocol="udp" port="7946"/>
</service>
