tests:
  - healthStatus:
      status: Healthy
      message: "The account is as declared."
    inputPath: testdata/healthy.yaml
  - healthStatus:
      status: Progressing
      message: "Waiting for the operator to reconcile this generation"
    inputPath: testdata/no_status.yaml
  - healthStatus:
      status: Progressing
      message: "Waiting for the operator to reconcile this generation"
    inputPath: testdata/older_generation.yaml
  - healthStatus:
      status: Progressing
      message: "Waiting for the condition Ready"
    inputPath: testdata/no_conditions.yaml
  - healthStatus:
      status: Progressing
      message: "There is no MysqlCluster demo yet."
    inputPath: testdata/waiting.yaml
  - healthStatus:
      status: Degraded
      message: "The cluster demo does not allow the namespace shop."
    inputPath: testdata/stalled.yaml
  - healthStatus:
      status: Progressing
      message: "Being deleted"
    inputPath: testdata/deleting.yaml
  - healthStatus:
      status: Healthy
      message: "MysqlCluster shop/demo is a standby."
    inputPath: testdata/standby.yaml
