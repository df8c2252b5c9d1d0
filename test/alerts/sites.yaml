RadonDBSiteLinkDown:
  - when: no member reaches the other site
    at: 3m
    series:
      radondb_site_link_up{demo-0}: 0
      radondb_site_link_up{demo-1}: 0
    fires: ["{demo}"]
  - when: one member reaches it
    at: 3m
    series:
      radondb_site_link_up{demo-0}: 0
      radondb_site_link_up{demo-1}: 1
    fires: []
RadonDBStandbyLags:
  - when: the standby is two minutes behind
    at: 6m
    series:
      radondb_site_link_up{demo-0}: 1
      radondb_site_lag_seconds{demo-0}: 120
    fires: ["{demo}"]
  - when: the link is up and the lag is unknown
    at: 6m
    series:
      radondb_site_link_up{demo-0}: 1
    fires: ["{demo}"]
  - when: the standby is current
    at: 6m
    series:
      radondb_site_link_up{demo-0}: 1
      radondb_site_lag_seconds{demo-0}: 0
    fires: []
RadonDBSiteBlocked:
  - when: a site has diverged
    at: 2m
    series:
      radondb_finding{demo-0,type="SiteBlocked",reason="Diverged"}: 1
    fires: ['{demo,reason="Diverged"}']
  - when: a standby is seeding
    at: 2m
    series:
      radondb_finding{demo-0,type="SiteSwitching",reason="Seeding"}: 1
    fires: []
RadonDBSiteSwitchStuck:
  - when: the other site does not take over
    at: 1m
    series:
      radondb_finding{demo-0,type="SiteSwitching",reason="HandedOver"}: 1
    fires: ["{demo}"]
  - when: the active site still waits for its standby and accepts writes
    at: 1m
    series:
      radondb_finding{demo-0,type="SiteSwitching",reason="WaitingForStandby"}: 1
    fires: []
RadonDBSiteCredentialsDiffer:
  - when: the passwords stay different
    at: 16m
    series:
      radondb_site_credentials_differ{demo-0}: 1
    fires: ["{demo}"]
  - when: they differ only during a rotation
    at: 16m
    series:
      radondb_site_credentials_differ{demo-0}: 1x5 0x12
    fires: []
RadonDBSiteWithoutBackups:
  - when: the other site has no backups
    at: 16m
    series:
      radondb_automation_condition{demo,condition="SiteBackupsMatch",reason="PeerHasNoBackups"}: 1
    fires: ['{demo,reason="PeerHasNoBackups"}']
  - when: only the certificates differ
    at: 16m
    series:
      radondb_automation_condition{demo,condition="SiteCertificatesMatch",reason="ExtraNamesDiffer"}: 1
    fires: []
RadonDBSiteArchiveUnreadable:
  - when: the standby has no key
    at: 16m
    series:
      radondb_automation_condition{demo,condition="SiteArchiveReadable",reason="ArchiveKeyInvalid"}: 1
    fires: ["{demo}"]
  - when: only the backups differ
    at: 16m
    series:
      radondb_automation_condition{demo,condition="SiteBackupsMatch",reason="PeerHasNoBackups"}: 1
    fires: []
RadonDBSiteCertificatesDiffer:
  - when: a DNS name is missing at one site
    at: 16m
    series:
      radondb_automation_condition{demo,condition="SiteCertificatesMatch",reason="ExtraNamesDiffer"}: 1
    fires: ['{demo,reason="ExtraNamesDiffer"}']
  - when: only the backups differ
    at: 16m
    series:
      radondb_automation_condition{demo,condition="SiteBackupsMatch",reason="PeerHasNoBackups"}: 1
    fires: []
