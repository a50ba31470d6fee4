<!-- JGroups' protocols that a speaker's stack has, under JGroups' own numbers. See WireIds. -->
<magic-number-class-mapping>
  <class id="12" name="org.jgroups.protocols.pbcast.GMS"/>
  <class id="13" name="org.jgroups.protocols.pbcast.STABLE"/>
  <class id="41" name="org.jgroups.protocols.pbcast.NAKACK2"/>
  <class id="48" name="org.jgroups.protocols.UNICAST3"/>
  <class id="57" name="org.jgroups.protocols.TP"/>
  <class id="69" name="org.jgroups.protocols.FRAG4"/>
</magic-number-class-mapping>
