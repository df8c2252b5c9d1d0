RadonDBMigrationBlocked:
  - when: the source has purged binlogs
    at: 6m
    series:
      radondb_finding{demo-0,type="MigrationBlocked",reason="SourceBinlogPurged"}: 1
    fires: ['{demo,reason="SourceBinlogPurged"}']
  - when: the source restarts
    at: 6m
    series:
      radondb_finding{demo-0,type="MigrationBlocked",reason="SourceUnreachable"}: 1 1 stale
    fires: []

RadonDBMigrationLags:
  - when: the lead stays behind
    at: 31m
    series:
      radondb_migration_lag_seconds{demo-0,stage="following"}: 600
    fires: ["{demo}"]
  - when: the lead catches up after the copy
    at: 31m
    series:
      radondb_migration_lag_seconds{demo-0,stage="following"}: 900-25x31
    fires: []

RadonDBMigrationSourceInUse:
  - when: the source is writable again
    at: 1m
    series:
      radondb_migration_source_writable{demo-0,stage="completed"}: 1
      radondb_migration_source_written{demo-0,stage="completed"}: 0
    fires: ["{demo}"]
  - when: the source has taken a write and is read-only again
    at: 1m
    series:
      radondb_migration_source_writable{demo-0,stage="completed"}: 0
      radondb_migration_source_written{demo-0,stage="completed"}: 1
    fires: ["{demo}"]
  - when: the source was shut down
    at: 1m
    series:
      radondb_migration_source_written{demo-0,stage="completed"}: 0
    fires: []
