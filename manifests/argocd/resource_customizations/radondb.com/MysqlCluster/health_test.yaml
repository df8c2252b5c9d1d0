tests:
  - healthStatus:
      status: Healthy
      message: "3 of 3 members are up; demo-0 is primary."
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
      message: "The first primary has not been elected yet."
    inputPath: testdata/starting.yaml
  - healthStatus:
      status: Progressing
      message: "Epoch 2: choosing a primary."
    inputPath: testdata/failover.yaml
  - healthStatus:
      status: Progressing
      message: "Writes are accepted. demo-2 is starting."
    inputPath: testdata/rolling_restart.yaml
  - healthStatus:
      status: Degraded
      message: "Invalid spec; the last valid spec remains in effect: spec.replicas must be 1 to 7 members"
    inputPath: testdata/invalid_spec.yaml
  - healthStatus:
      status: Degraded
      message: "demo-1 has failed."
    inputPath: testdata/member_failed.yaml
  - healthStatus:
      status: Suspended
      message: "spec.paused is true: reconciliation is paused"
    inputPath: testdata/paused.yaml
  - healthStatus:
      status: Suspended
      message: "spec.replicas is 0: all members are stopped and their volumes are kept."
    inputPath: testdata/hibernated.yaml
  - healthStatus:
      status: Progressing
      message: "Being deleted"
    inputPath: testdata/deleting.yaml
  - healthStatus:
      status: Degraded
      message: "Writes are accepted. demo-1 has stopped replicating (1032: Can't find record)."
    inputPath: testdata/applier_stopped.yaml
  - healthStatus:
      status: Degraded
      message: "Cannot reach east at east.example.com:7443 (ETIMEDOUT)."
    inputPath: testdata/standby_link_down.yaml
  - healthStatus:
      status: Progressing
      message: "Waiting for an answer from east."
    inputPath: testdata/standby_seeding.yaml
  - healthStatus:
      status: Healthy
      message: "Waiting for the maintenance window at 2026-11-28T02:00:00Z: restart of demo-0."
    inputPath: testdata/waiting_for_window.yaml
  - healthStatus:
      status: Degraded
      message: "data-demo-0 is more than 80% full and has reached the maximum of 20Gi."
    inputPath: testdata/maximum_size.yaml
  - healthStatus:
      status: Progressing
      message: "Replacing the volumes one at a time: demo-1 is leaving the voters."
    inputPath: testdata/replacing_volumes.yaml
  - healthStatus:
      status: Suspended
      message: "Upgrade from MySQL 8.4 to 9.7: Only the primary, demo-0, still runs MySQL 8.4."
    inputPath: testdata/upgrade_held.yaml
  - healthStatus:
      status: Progressing
      message: "Upgrade from MySQL 8.4 to 9.7: Waiting for the Backup demo-upgrade-20261127-150000."
    inputPath: testdata/upgrade_backing_up.yaml
