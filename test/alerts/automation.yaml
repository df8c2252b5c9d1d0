RadonDBReadersAtMaximum:
  - when: the load stays above the target with the maximum of readers
    at: 31m
    series:
      radondb_automation_condition{demo,condition="Autoscaling",reason="MaximumReached"}: 1
    fires: ["{demo}"]
  - when: the readers follow the load
    at: 31m
    series:
      radondb_automation_condition{demo,condition="Autoscaling",reason="FollowingLoad"}: 1
    fires: []
RadonDBNonPromotablePrimary:
  - when: no promotable voter takes over
    at: 16m
    series:
      radondb_automation_condition{demo,condition="PrimaryPlaced",reason="NonPromotablePrimary"}: 1
    fires: ["{demo}"]
  - when: the voter hands over within minutes
    at: 16m
    series:
      radondb_automation_condition{demo,condition="PrimaryPlaced",reason="NonPromotablePrimary"}: 1x2 stale
    fires: []
