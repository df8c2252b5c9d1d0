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
    if it.status == "True" then
      health.status = "Healthy"
    end
  end
end
return health
