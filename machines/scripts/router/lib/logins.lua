-- Part of HAProxy: checks a request's password against the hash in txn.hash, for the two formats of htpasswd that crypt(3) lacks.
-- It also remembers the right password of each hash, because bcrypt is too slow for every request.
-- https://httpd.apache.org/docs/2.4/misc/password_encryptions.html
local DIGITS = "./0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
local LONGEST_PASSWORD = 255 -- as for htpasswd

local accepted = {} -- by hash: SHA-256 of it and its password

local function apr1(txn, password, salt)
  local function md5(text) return txn.c:digest(text, "md5") end
  local text = password .. "$apr1$" .. salt .. md5(password .. salt .. password):rep(16):sub(1, #password)
  local bits = #password
  while bits > 0 do
    text, bits = text .. (bits & 1 == 1 and "\0" or password:sub(1, 1)), bits >> 1
  end
  local sum = md5(text)
  for round = 0, 999 do
    local middle = (round % 3 > 0 and salt or "") .. (round % 7 > 0 and password or "")
    sum = md5(round & 1 == 1 and password .. middle .. sum or sum .. middle .. password)
  end
  local hash = "$apr1$" .. salt .. "$"
  for _, places in ipairs({ { 1, 7, 13 }, { 2, 8, 14 }, { 3, 9, 15 }, { 4, 10, 16 }, { 5, 11, 6 }, { 12 } }) do
    local number = 0
    for _, place in ipairs(places) do number = number << 8 | sum:byte(place) end
    for _ = 0, #places do
      hash, number = hash .. DIGITS:sub((number & 63) + 1, (number & 63) + 1), number >> 6
    end
  end
  return hash
end

local function proof(txn, hash)
  return assert(txn.c:digest(hash .. txn.f:http_auth_pass(), "sha256"))
end

local function remember(txn)
  local hash = txn:get_var("txn.hash")
  accepted[hash] = proof(txn, hash)
  return "yes"
end

core.register_fetches("remember", remember)
core.register_fetches("knows", function(txn)
  local hash, password = txn:get_var("txn.hash"), txn.f:http_auth_pass()
  if not hash or not password or #password > LONGEST_PASSWORD then return "no" end
  if accepted[hash] == proof(txn, hash) then return "yes" end
  local salt = hash:match("^%$apr1%$(.*)%$")
  local found = salt and apr1(txn, password, salt) or "{SHA}" .. txn.c:base64(txn.c:digest(password, "sha1"))
  return found == hash and remember(txn) or "no"
end)
