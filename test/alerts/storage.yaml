RadonDBVolumeCannotGrow:
  - when: an expansion keeps failing, for changing reasons
    at: 21m
    series:
      radondb_automation_condition{demo,condition="VolumesExpanded",reason="Expanding"}: 1x9 stale
      radondb_automation_condition{demo,condition="VolumesExpanded",reason="ExpansionFailing"}: _x10 1x15
    fires: ["{demo}"]
  - when: an expansion finishes within minutes
    at: 21m
    series:
      radondb_automation_condition{demo,condition="VolumesExpanded",reason="Expanding"}: 1x4 stale
    fires: []
RadonDBVolumeReplacementRefused:
  - when: the data does not fit
    at: 16m
    series:
      radondb_automation_condition{demo,condition="VolumesReplaced",reason="DataDoesNotFit"}: 1
    fires: ["{demo}"]
  - when: the replacement waits for the maintenance window
    at: 16m
    series:
      radondb_automation_condition{demo,condition="VolumesReplaced",reason="ReplacementWaits"}: 1
    fires: []
RadonDBLostMemberNotReplaced:
  - when: another voter is unhealthy
    at: 31m
    series:
      radondb_automation_condition{demo,condition="LostMembersReplaced",reason="RepairBlocked"}: 1
    fires: ["{demo}"]
  - when: the delay of the spec has not passed
    at: 31m
    series:
      radondb_automation_condition{demo,condition="LostMembersReplaced",reason="NodeGone"}: 1
    fires: []

RadonDBNodeDiskFillsUp:
  - when: the disk of a node is close to the kubelet's threshold, and another volume is as full
    at: 6m
    series:
      radondb_volume_capacity_bytes{demo-0}: 100
      radondb_volume_available_bytes{demo-0}: 19
      radondb_volume_on_node_disk{demo-0}: 1
      radondb_volume_capacity_bytes{demo-1}: 100
      radondb_volume_available_bytes{demo-1}: 19
      radondb_volume_on_node_disk{demo-1}: 0
    fires: ["{demo-0}"]
  - when: a quarter of the disk is free
    at: 6m
    series:
      radondb_volume_capacity_bytes{demo-0}: 100
      radondb_volume_available_bytes{demo-0}: 25
      radondb_volume_on_node_disk{demo-0}: 1
    fires: []
