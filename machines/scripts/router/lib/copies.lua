-- Part of HAProxy: reconciles the servers of each backend with the replicas that may get requests, without a reload.
--
-- The agent writes the replicas to a file and queries the router's state, which runs the fetch "follow". A process that a reload has
-- replaced cannot be queried, but its open connections may still bring a request. So it runs that fetch before each one.
--
-- From HAProxy 2.9 on, a replaced process ignores a new address of a server. So it only gives up servers, and reaches newer replicas
-- through the server "direct".
--
-- While a task restarts on purpose, the action "hold" lets its requests wait until a replica listens. Nothing of them is sent before.
-- The same action sends a share of the requests to the canary of a task, through the server "direct".
--
-- The same file has the marks of the networks of clients, for blocks and maintenance. They go into a map of HAProxy.
local RUN = "/run/mesos-router/"

local MOST_HELD = 1000 -- of all tasks together; each request has a connection and a buffer
local LOOK_MS = 40 -- between two looks of a held request, on average
local GAP_MS = { least = 2, most = 64 } -- between two held requests that go to one replica
local BURST = 4 -- held requests that go to a replica after each try to connect

local time, replicas_id = 0, nil -- of what was applied last
local checked = os.time() -- when a load balancer last asked; one may have done so just before this process began
local tasks = {} -- by name: its "backends" with the port of each, the set of those "ports", their "replicas" as text, and its "hold"
local slots = {} -- by backend: the "ADDRESS:PORT" of each server in use, when each other one became free, and the replicas without one
local unanswered = {} -- by the id of a request for a task with a canary: its "route", its "time" and whether it "is_tried" there

local function read(name)
  local file = io.open(RUN .. name)
  if not file then return nil end
  local text = file:read("a")
  file:close()
  return text
end

local latest = { replicas = {}, holds = {}, canaries = {}, held = "/", networks = {} }

-- The agent's files: their "id" and "time", by task its "replicas" as text, its hold and its canaries by port, and between slashes
-- the "held" tasks, whose requests go through the action "hold".
local function read_latest()
  local before = latest
  local its_time, id = (read("state") or ""):match("^(%d+) (%S+)\n")
  if not id or (id == latest.id and its_time == latest.time) then return latest end
  local text, new = read("copies") or "", { id = id, time = its_time, replicas = {}, holds = {}, canaries = {}, held = "/", networks = {} }
  -- Without "%f", Lua would try each letter of a long list of marks as the start of a name, and so stall HAProxy for seconds.
  for name, replica in text:gmatch("%f[%g](%S+) (%S+ %S+) %S+\n") do
    new.replicas[name] = (new.replicas[name] or "") .. replica .. "\n"
  end
  for name, ends in text:gmatch("%f[%g](%S+) until (%d+)\n") do
    local hold = latest.holds[name] or {}
    if hold.ends ~= tonumber(ends) then hold = { ends = tonumber(ends), waiting = 0 } end
    if new.replicas[name] ~= latest.replicas[name] or not hold.probes then hold.probes = {} end
    new.holds[name], new.held = hold, new.held .. name .. "/"
  end
  for name, port, percent, list in text:gmatch("%f[%g](%S+):(%d+) tries ([%d.]+)(%S+)\n") do
    local canary = { percent = tonumber(percent) }
    for target in list:gmatch("[^,]+") do table.insert(canary, target) end
    new.canaries[name], new.held = new.canaries[name] or {}, new.held .. name .. "/"
    new.canaries[name][port] = canary
  end
  for network, marks in text:gmatch("%f[%g](%S+) gets (%S+)\n") do table.insert(new.networks, { network, marks }) end
  if latest ~= before then return read_latest() end -- HAProxy has interrupted an action, and newer files may have been read since
  latest = new
  return new
end

local function find_tasks()
  for name in pairs(core.backends) do
    local task, port = name:match("^(.+):([1-9]%d*):%d+$")
    if task then
      tasks[task] = tasks[task] or { backends = {}, ports = {}, replicas = "" }
      tasks[task].backends[name], tasks[task].ports[port] = port, true
    end
  end
end

-- The targets of a backend. While an update changes the only port of a task, each replica gets requests at its own.
local function targets(replicas, port, routed)
  local found = {}
  for address, ports in replicas:gmatch("(%S+) ([%d,]*%d)%S*") do -- without published ports
    if ("," .. ports .. ","):find("," .. port .. ",", 1, true) then
      found[address .. ":" .. port] = true
    elseif ports:match("^[1-9]%d*$") and not routed[ports] then
      found[address .. ":" .. ports] = true
    end
  end
  return found
end

local function follow(name, servers, wanted, is_replaced)
  slots[name] = slots[name] or { used = {}, freed = {} }
  local used, freed = slots[name].used, slots[name].freed
  local gone = {}
  for id, target in pairs(used) do
    if wanted[target] then wanted[target] = nil else gone[#gone + 1] = id end
  end
  local function free(id)
    servers[id]:set_maint() -- its open requests go on
    used[id], freed[id] = nil, os.time()
  end
  if is_replaced then
    slots[name].others = {}
    for target in pairs(wanted) do table.insert(slots[name].others, target) end
    wanted = {}
  end
  for target in pairs(wanted) do
    local oldest
    for id in pairs(servers) do
      if id ~= "direct" and not used[id] and (not oldest or (freed[id] or 0) < (freed[oldest] or 0)) then oldest = id end
    end
    if not oldest and #gone > 0 then
      oldest = table.remove(gone)
      free(oldest)
    end
    if not oldest then break end -- more replicas than are declared: they are about to end
    local address, port = target:match("^(.+):(%d+)$")
    servers[oldest]:set_addr(address, port)
    servers[oldest]:set_ready()
    used[oldest] = target
  end
  -- last, so that a backend is never without a server in between
  for _, id in ipairs(gone) do free(id) end
end

-- A check may have failed before a restarted replica listened, and the next one comes up to a second after its hold has ended.
local function forget_checks(task)
  for backend in pairs(task.backends) do
    for id in pairs(slots[backend] and slots[backend].used or {}) do core.backends[backend].servers[id]:check_force_up() end
  end
end

local function follow_changed(files, is_replaced)
  for name, task in pairs(tasks) do
    local replicas = files.replicas[name] or ""
    if replicas ~= task.replicas then
      for backend, port in pairs(task.backends) do
        follow(backend, core.backends[backend].servers, targets(replicas, port, task.ports), is_replaced)
      end
      task.replicas = replicas
    end
    if task.hold and not files.holds[name] then forget_checks(task) end
    task.hold = files.holds[name]
  end
end

local MAP, mapped = "/dev/null", {} -- its name in the configuration, and the marks that it has for each network

-- Other threads go on meanwhile. The smallest networks come first, so that those who may pass a maintenance are never shut out.
local function follow_marks(networks)
  local before = mapped
  mapped = {}
  for _, entry in ipairs(networks) do
    local network, marks = entry[1], entry[2]
    if before[network] ~= marks then core.set_map(MAP, network, marks) end
    mapped[network], before[network] = marks, nil
  end
  for network in pairs(before) do core.del_map(MAP, network) end
end

local function follow_all(files, has_started)
  if not files.id then return end
  if files.id ~= replicas_id then
    follow_marks(files.networks)
    follow_changed(files, has_started and core.get_info().Stopping == 1)
  end
  time, replicas_id = files.time, files.id
end

local function now_ms()
  local now = core.now()
  return now.sec * 1000 + now.usec // 1000
end

-- Whether a request may go to a replica now. One request at a time tries to connect, for all others: a replica without a health check is
-- listed before it listens, and a burst of held requests would overflow a short listen queue. The kernel ignores connections beyond
-- that queue, so a slow try means that the replica cannot keep up.
local function admits(probes, target, has_waited)
  probes[target] = probes[target] or { due = 0, remaining = 0, gap = GAP_MS.least }
  local probe, began = probes[target], now_ms()
  if probe.listens and not has_waited then return true end
  if began < probe.due then return false end
  if probe.remaining == 0 then
    probe.due = began + 2000
    local socket, address, port = core.tcp(), target:match("^(.+):(%d+)$")
    socket:settimeout(1)
    local connected = socket:connect(address, tonumber(port))
    socket:close()
    if probe.listens and now_ms() - began > 900 then probe.gap = math.min(4 * probe.gap, GAP_MS.most) end
    probe.due = now_ms() + LOOK_MS
    if not connected then return false end
    probe.listens, probe.remaining = true, BURST
  end
  probe.remaining, probe.due = probe.remaining - 1, now_ms() + probe.gap
  return true
end

-- Returns the target of a request, if there is one, or else the hold for which it must wait.
local function target_or_hold(name, port, has_waited)
  local replicas, hold, all = latest.replicas[name], latest.holds[name], {}
  for target in pairs(targets(replicas or "", port, tasks[name].ports)) do all[#all + 1] = target end
  local target = #all > 0 and all[math.random(#all)] or nil
  if not hold or os.time() >= hold.ends then return target end
  if target and admits(hold.probes, target, has_waited) and replicas == latest.replicas[name] then return target end
  return nil, hold
end

local function may_hold_more()
  local count = 0
  for _, hold in pairs(latest.holds) do count = count + hold.waiting end
  return count < MOST_HELD
end

local read_at = 0

-- Nobody notifies a process that a reload has replaced, so the held requests look at the files themselves.
local function look_again(name, port)
  core.msleep(LOOK_MS // 2 + math.random(LOOK_MS))
  if now_ms() - read_at >= LOOK_MS // 4 then
    read_at = now_ms()
    read_latest()
  end
  return target_or_hold(name, port, true)
end

-- HAProxy may drop an action whose client has gone. That request then counts as waiting until its hold ends.
core.register_action("hold", { "http-req" }, function(txn)
  local name, port = txn.f:be_name():match("^(.+):(%d+):")
  local listed, canaries = latest.holds[name], latest.canaries[name]
  local canary = canaries and canaries[port]
  -- At random, because the masters' test relies on that. In turns, every tenth request might be for the same page.
  local is_tried = canary and math.random() * 100 < canary.percent
  if canary then
    unanswered[txn.f:unique_id()] = { route = name .. ":" .. port, time = os.time(), is_tried = is_tried }
    txn:set_var("txn.compared", true)
  end
  if is_tried then
    txn:set_var("txn.copy", canary[math.random(#canary)])
    return
  end
  if canaries and not listed then return end
  -- Without a launcher, a hold stays listed after its end. The backend's servers then take over, as they avoid a dead replica.
  if listed and os.time() >= listed.ends then return end
  local target, hold = target_or_hold(name, port)
  if hold and may_hold_more() then
    local first = hold
    first.waiting = first.waiting + 1
    while hold and os.time() < first.ends do
      target, hold = look_again(name, port)
    end
    first.waiting = first.waiting - 1
  end
  txn:set_var("txn.copy", target or "none")
end)

-- From HAProxy 2.9 on, a server gets its new address a moment later. Its first check could come before that, and mark it as down.
local unchecked = {}
local function lacks_address(server) return server:get_addr():match("^0%.0%.0%.0:") end

core.register_init(function() -- before the first request
  find_tasks()
  follow_all(read_latest(), false)
  for backend, slot in pairs(slots) do
    for id in pairs(slot.used) do
      local server = core.backends[backend].servers[id]
      if lacks_address(server) then
        server:check_disable()
        table.insert(unchecked, server)
      end
    end
  end
end)

core.register_task(function()
  for _, server in ipairs(unchecked) do
    while lacks_address(server) do core.msleep(10) end
    server:check_enable()
  end
end)

-- Unlike a task or an action, a fetch is never interrupted by another one.
core.register_fetches("follow", function(txn)
  local files = read_latest()
  -- Other threads go on meanwhile, so a hold begins before the servers change, and ends afterwards.
  txn:set_var("proc.held", (txn:get_var("proc.held") or "") .. files.held)
  follow_all(files, true)
  txn:set_var("proc.held", files.held)
  if not next(files.canaries) then unanswered = {} end
  return replicas_id or "none"
end)
core.register_fetches("answered", function(txn)
  unanswered[txn.f:unique_id()] = nil
  return false
end)
-- The query is "SERVICE:PORT,FROM,TO". It prints how many requests of those seconds have had no response, as "OLD NEW".
core.register_fetches("unanswered", function(txn)
  local route, from, to = txn.sf:query():match("^(.+),(%d+),(%d+)$")
  local counts = { [false] = 0, [true] = 0 }
  from, to = tonumber(from), tonumber(to)
  for _, one in pairs(unanswered) do
    if one.route == route and one.time >= from and one.time < to then counts[one.is_tried] = counts[one.is_tried] + 1 end
  end
  return counts[false] .. " " .. counts[true]
end)
core.register_fetches("copy", function(txn)
  local others = (slots[txn.f:be_name()] or {}).others or {}
  return #others > 0 and others[math.random(#others)] or "none"
end)
core.register_fetches("closes", function() return read("closes") and "yes" or "no" end)
core.register_fetches("state", function() return time .. " " .. (os.time() - checked) end)
core.register_fetches("checked", function()
  checked = os.time()
  return "healthy"
end)
