-- kstatus-compatible: generation, Stalled, Ready.
if obj.metadata.deletionTimestamp ~= nil then
  return {status = "Progressing", message = "Being deleted"}
end
if obj.status == nil or obj.status.observedGeneration ~= obj.metadata.generation then
  return {status = "Progressing", message = "Waiting for the operator to reconcile this generation"}
end
local health = {status = "Progressing", message = "Waiting for the condition Ready"}
for _, it in ipairs(obj.status.conditions or {}) do
  if it.type == "Stalled" and it.status == "True" then
    return {status = "Degraded", message = it.message}
  end
  if it.type == "Ready" then
    health.message = it.message
    -- A standby replicates the object's result, and waiting for it would block later sync waves.
    if it.status == "True" or it.reason == "ClusterIsStandby" or it.reason == "ClusterIsMigrating" then
      health.status = "Healthy"
    end
  end
end
return health
