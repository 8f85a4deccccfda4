<?xml version="1.0" encoding="utf-8"?>
<service>
  <short>kiln network provider</short>
  <description>The Networking API and the Identity API of kiln serve, for oVirt and OpenStack clients.</description>
  <port protocol="tcp" port="9696"/>
  <port protocol="tcp" port="35357"/>
</service>
