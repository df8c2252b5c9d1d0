tests:
  - healthStatus:
      status: Healthy
      message: "The next backup is scheduled."
    inputPath: testdata/healthy.yaml
  - healthStatus:
      status: Progressing
      message: "The MysqlCluster demo does not exist in this namespace."
    inputPath: testdata/waiting.yaml
  - healthStatus:
      status: Degraded
      message: "The last Backup failed."
    inputPath: testdata/failed.yaml
