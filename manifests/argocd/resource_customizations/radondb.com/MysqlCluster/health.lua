-- kstatus-compatible: generation, Stalled, Ready. What kstatus has no word for (paused, hibernated) is Suspended.
local function condition(kind)
  if obj.status == nil or obj.status.conditions == nil then
    return nil
  end
  for _, it in ipairs(obj.status.conditions) do
    if it.type == kind then
      return it
    end
  end
  return nil
end

if obj.metadata.deletionTimestamp ~= nil then
  return {status = "Progressing", message = "Being deleted"}
end
if obj.status == nil or obj.status.observedGeneration ~= obj.metadata.generation then
  return {status = "Progressing", message = "Waiting for the operator to reconcile this generation"}
end
local stalled = condition("Stalled")
if stalled ~= nil and stalled.status == "True" then
  return {status = "Degraded", message = stalled.message}
end
if obj.spec ~= nil and obj.spec.paused == true then
  return {status = "Suspended", message = "spec.paused is true: reconciliation is paused"}
end
local ready = condition("Ready")
if ready == nil then
  return {status = "Progressing", message = "Waiting for the condition Ready"}
end
-- A volume that needs more space and cannot get it without a person.
local expanded = condition("VolumesExpanded")
local blocked = {MaximumSizeReached = true, QuotaExceeded = true, ExpansionNotSupported = true, ExpansionRefused = true, ExpansionInfeasible = true}
if expanded ~= nil and blocked[expanded.reason] then
  return {status = "Degraded", message = expanded.message}
end
local replaced = condition("VolumesReplaced")
if replaced ~= nil and replaced.reason == "ReplacingVolumes" then
  return {status = "Progressing", message = replaced.message}
end
local upgrading = condition("Upgrading")
if upgrading ~= nil and upgrading.reason == "Held" and ready.status == "True" then
  return {status = "Suspended", message = upgrading.message}
end
if ready.status == "True" then
  -- Any other status would hold up the later sync waves until the window opens.
  local maintenance = condition("MaintenancePending")
  if maintenance ~= nil and maintenance.status == "True" then
    return {status = "Healthy", message = maintenance.message}
  end
  if upgrading ~= nil then
    return {status = "Progressing", message = upgrading.message}
  end
  return {status = "Healthy", message = ready.message}
end
if ready.reason == "ApplierStopped" then
  return {status = "Degraded", message = ready.message}
end
-- A standby that has followed and lost its link. One that is still being set up is Progressing.
local sites = obj.status.sites
if sites ~= nil and sites.lead ~= nil and sites.link == "Down" and ready.reason ~= "Hibernated" then
  return {status = "Degraded", message = ready.message}
end
if ready.reason == "Hibernated" then
  return {status = "Suspended", message = ready.message}
end
return {status = "Progressing", message = ready.message}
