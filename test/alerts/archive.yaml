RadonDBArchiveStalled:
  - when: uploads keep failing, also after a failover
    at: 6m
    series:
      radondb_archive_problem{demo-0,reason="ArchiveFailing"}: 1 1 1 stale
      radondb_archive_problem{demo-1,reason="ArchiveLagging"}: _ _ _ 1 1 1 1
    fires: ["{demo}"]
  - when: the store is back after three minutes
    at: 6m
    series:
      radondb_archive_problem{demo-0,reason="ArchiveFailing"}: 1 1 1 stale
    fires: []
RadonDBArchiveGap:
  - when: no backup follows a gap
    at: 16m
    series:
      radondb_archive_problem{demo-0,reason="ArchiveGap"}: 1
    fires: ["{demo}"]
  - when: a backup ends soon after the gap
    at: 16m
    series:
      radondb_archive_problem{demo-0,reason="ArchiveGap"}: 1 1 1 stale
    fires: []
RadonDBBinlogsPurgedEarly:
  - when: a needed file is purged
    at: 3m
    series:
      radondb_binlog_purged_files_total{demo-0,needed="true"}: 0 0 2 2
    fires: ["{demo-0}"]
  - when: only files that nothing needs are purged
    at: 3m
    series:
      radondb_binlog_purged_files_total{demo-0,needed="true"}: 0
      radondb_binlog_purged_files_total{demo-0,needed="false"}: 0 1 2 3
    fires: []
