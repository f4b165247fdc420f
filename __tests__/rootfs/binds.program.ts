import { spawnSync } from "node:child_process";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { installPrograms, IS_ROOT, NAMESPACES } from "./test-container";

/** The agent's steps for a task whose image is in "image", and whose volume has the folder $D. */
const STEPS = `set -euo pipefail
umask 022
PUID= data=$PWD/volume-1/data D=volume-1/data/d M=/m
put() { mkdir -p "$(dirname "$1")"; echo "\${2:-x}" >"$1"; }
upload() { for name; do put "$D/$name"; done; chgrp -R 65500 $D; }
fill() {
  local except=''; for name in "\${@:5}"; do except+=\${except:+,}\\"$name\\"; done
  $AGENT/mesos-containerizer fill-volumes "$(printf '{"image":"%s","followsLinks":true,"mounts":[{"path":"%s","subPath":"%s","fill":"%s","except":[%s]%s}]}' \\
    "\${4:-}" "$1" "$2" "$3" "$except" "\${MUST_EXIST:+,\\"mustExist\\":true}\${HOST:+,\\"replaces\\":\\"$HOST\\"}")"
}
volume() { printf '{"path":"%s","folder":"%s","subPath":"/%s","isBind":true%s}' "$1" "$data" "\${2:-d}" "\${3:+,\\"isReadOnly\\":true}"; }
launch() (
  info=$(printf '{"rootfs":"%s","command":{},"environment":{"variables":[{"name":"PUID","value":"%s"}]}}' "$PWD/image" "$PUID")
  cd "$(mktemp -d -p .)"; unshare --mount env "cdktf-mesos start=$1" $AGENT/mesos-containerizer launch "--launch_info=$info" | cat
)
start() { launch "{\\"user\\":\\"$1\\",\\"volumes\\":[$(volume "\${@:2}")]}"; }
mount -t tmpfs tmpfs /run; mkdir $AGENT/real; install /bin/true $AGENT/real/mesos-containerizer
as() { (cd $D; setpriv --reuid="$1" --regid="$1" --clear-groups sh -ec "$2" 2>/dev/null) && echo yes || echo no; }
build() { rm -rf image$M; for name in "\${@:2}"; do put image$M/$name $1; touch -d @$1 image$M/$name; done; }
deploy() { build "$@"; fill $M d follow \${NAME:-web}:000000000000000$1 \${SKIP:-}; }
files() { (cd $D; grep -R . | LC_ALL=C sort); }
modes() { (cd $D; stat -c %u:%a "$@"); }
put image/etc/passwd $'root:x:0:0\\nwww-data:x:33:33\\nnobody:x:65534:1\\npostgres:x:999:999'
mkdir -p "$data"`;

/** The words that a script prints. */
function run(script: string): string {
  const cwd = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), "cdktf-mesos-binds-")));
  installPrograms(join(cwd, "agent"));
  const env = {
    PATH: process.env.PATH,
    AGENT: join(cwd, "agent"),
  };
  const command = [...NAMESPACES, "bash", "--norc", "-c", `${STEPS}\n${script}`];
  const { status, stdout, stderr } = spawnSync("unshare", command, { cwd, env, encoding: "utf8" });
  fs.rmSync(cwd, { recursive: true });
  expect({ status, stderr }).toEqual({ status: 0, stderr: "" });
  return stdout.trim().replace(/\s+/g, " ");
}

it("an external volume is refused until its folder exists, and may then be empty", () => {
  const start = "MUST_EXIST=1 fill /app volumes/db own || echo $?";

  expect(run(`put image/app/a; ${start}; ${start}; ls -A $data/volumes`)).toBe("33 33");
  expect(run(`put image/app/a; mkdir -p $data/volumes/db; ${start}; ls $data/volumes/db`)).toBe("a");
});

describe("a bind", () => {
  it("of a host's folder with files is refused until the volume has a copy", () => {
    const start = "HOST=$PWD/pg fill /app host/srv/pg never && echo started || echo $?";

    expect(run(`put pg/base/1; ${start}; ls -A $data/host; put $data/host/srv/pg/base/1; ${start}`)).toBe(
      "33 started",
    );
    expect(run(`put disk/1; ln -s disk pg; ${start}`)).toBe("33");
    expect(run(`mkdir -p pg/lost+found; ${start}; put pg/later; ${start}`)).toBe("started started");
  });

  it("looks for ~ in all home folders", () => {
    const script =
      "mount -t tmpfs tmpfs /home; put /home/ann/pg/1; HOST='~/pg' fill /app 'host/~/pg' never || echo $?; ls $data/host";
    expect(run(script)).toBe("33 ~");
  });

  it("hides the files of the image", () => {
    expect(run("put image/app/a; fill /app d never; find $D")).toBe("volume-1/data/d");
  });

  it("may be a single file, also within a tmpfs", () => {
    const mounts = '[{"kind":"tmpfs","path":"/app","mode":"755"},{"kind":"volume","path":"/app/db"}]';
    const script = `put $D/db old; fill /app/db d/db never
      printf '#!/bin/sh\\necho new >>../image/app/db' >$AGENT/real/mesos-containerizer
      launch '{"mounts":${mounts},"volumes":['"$(volume /app/db d/db)]}"; cat $D/db`;
    expect(run(script)).toBe("old new");
  });

  it("is refused if it is missing where the image has a file", () => {
    expect(run("put image/a.conf; fill /a.conf d never || echo $?; ls $data")).toBe("65");
  });
});

describe("a folder that follows the image", () => {
  it("gets each new image's files, and keeps those of the task", () => {
    const script = `for name in a gone/b edited db kind; do put image/m/$name 1; done; ln -s a image/m/link
      touch -d @1 image/m/*; fill /m d follow web:1
      put $D/edited t; put $D/own t; put $D/db-wal t
      rm -r image/m/{gone,kind}; for name in a edited own db kind/c; do put image/m/$name 2; done
      touch -d @1 image/m/*; fill /m d follow web:2; cd $D; grep -R . | LC_ALL=C sort; test ! -e gone`;
    expect(run(script)).toBe("a:2 db-wal:t db:1 edited:t kind/c:2 link:2 own:t");
  });

  it("skips the excluded paths, and never writes through a link", () => {
    const script = `for name in index.html server src/a lib/a out/a; do put image/m/$name; done; chmod +x image/m/server
      mkdir outside $D; ln -s $PWD/outside $D/out; fill /m d follow web:1 . src; ls $D; ls outside`;
    expect(run(script)).toBe("lib out server");
  });

  it("copies names that are not UTF-8, with their times", () => {
    const script = `deploy 1 $'\\xff/é'; deploy 2 $'\\xff/é'; stat -c %Y $D/$'\\xff/é'; cat $D/*/*`;
    expect(run(script)).toBe("2 2");
  });

  it("brings back nothing that the task has deleted, until the folder is empty", () => {
    const script = `all='a edited setup/b token'; deploy 1 $all; rm -r $D/{setup,token}; put $D/edited t; deploy 2 $all
      rm $D/edited; deploy 3 a; deploy 4 $all setup/c; files; rm $D/a; deploy 4 $all; files`;
    expect(run(script)).toBe("a:4 a:4 edited:4 setup/b:4 token:4");
  });

  it("tells the task's deletions from those of another image", () => {
    const script = `SKIP=.; deploy 1 l/{a,b,c}; NAME=job deploy 1 l/{a,b,c,d}; rm $D/l/a
      deploy 2 l/{a,b}; NAME=job deploy 2 l/{a,b,c,d}; files`;
    expect(run(script)).toBe("l/b:2 l/c:2 l/d:2");
  });

  it("finishes an update that has failed halfway", () => {
    const script = `mount -t tmpfs -o size=64k tmpfs $data; deploy 1 a b gone; rm $D/gone
      build 2 a b gone; truncate -s 1M image/m/a; fill /m d follow web:2 2>/dev/null || echo failed
      deploy 3 a b gone; files`;
    expect(run(script)).toBe("failed a:3 b:3");
  });

  it("replaces a database only while the task has touched none of its files", () => {
    const script = `deploy 1 {used,idle}/{MANIFEST-000001,t/1.ldb} a.db b.db{,-wal} c.db
      put $D/used/2.log t; put $D/a.db t; put $D/b.db t; put $D/c.db-journal t
      for n in 2 3; do deploy $n {used,idle}/{MANIFEST-000002,t/3.ldb} {a,b}.db{,-wal} c.db; done; files`;
    expect(run(script)).toBe(
      "a.db:t b.db-wal:1 b.db:t c.db-journal:t c.db:1 idle/MANIFEST-000002:3 idle/t/3.ldb:3 " +
        "used/2.log:t used/MANIFEST-000001:1 used/t/1.ldb:1",
    );
  });

  describe("and was filled without a record", () => {
    const FILLED = "build 1 p/a p/old; fill $M d own; put $D/own t";

    it("follows if it has all files of the image", () => {
      expect(run(`${FILLED}; deploy 1 p/a p/old; deploy 2 p/a p/new; files`)).toBe("own:t p/a:2 p/new:2");
    });

    it("otherwise stays as it is, until it is emptied", () => {
      const script = `${FILLED}; deploy 2 p/a p/new 2>/dev/null; deploy 3 p/a p/new 2>&1; files
        rm -r $D/*; deploy 3 p/a p/new; files`;
      expect(run(script)).toMatch(
        /^\/m has files of unknown origin.* own:t p\/a:1 p\/old:1 p\/a:3 p\/new:3$/,
      );
    });

    it("gets new packages as a whole, and keeps the old ones in the volume", () => {
      const script = `M=/app/node_modules; ${FILLED}; deploy 2 p/a p/new; files; cat $data/.image-files/*/{own,p/old}`;
      expect(run(script)).toBe("p/a:2 p/new:2 t 1");
    });

    it("decides for each folder of mounted code", () => {
      const script = `SKIP=.; build 1 {node_modules,var}/{a,old}; fill /m d own
        deploy 2 {node_modules,var,dist}/{a,new} 2>/dev/null; files`;
      expect(run(script)).toBe("dist/a:2 dist/new:2 node_modules/a:2 node_modules/new:2 var/a:1 var/old:1");
    });
  });
});

// Other users need root.
(IS_ROOT ? describe : describe.skip)("uploaded files", () => {
  it("belong to the task's user, with their modes", () => {
    expect(run("upload a/b key; chmod 600 $D/key; start 472 /app; modes . a/b key")).toBe(
      "472:755 472:644 472:600",
    );
  });

  it("are writable for a user that root becomes, but not for all", () => {
    const script = `upload a/my.cnf; PUID=1234; start 0 /app
      for user in 33 1234 4321; do as $user "echo >>a/my.cnf; mkdir a/$user"; done; modes a/my.cnf a/33`;
    expect(run(script)).toBe("yes yes no 0:664 33:755");
  });

  it("go to the owner of the image's folder", () => {
    expect(run("upload a; install -d -o 33 image/www; start 0 /www/content; as 33 'chmod 644 a'")).toBe(
      "yes",
    );
  });

  it("are shared by two users, including the files that each creates", () => {
    const script = `upload a; start 5 /app; as 5 'mkdir b; touch b/c'; start 6 /app
      as 6 'echo >>a; echo >>b/c; mkdir e; touch e/f'; as 5 'echo >>e/f; rm -r e'`;
    expect(run(script)).toBe("yes yes yes");
  });

  describe("with mode 640", () => {
    const UPLOADED = `upload a/b; chmod -R o= $D; printf '%s\\0' /d /d/a /d/a/b >$data/.group-only`;

    it("keep it, and each task can read them, also after a chown", () => {
      const script = `${UPLOADED}; start 5 /app d RO; chown -R 7:7 $D; start 0 /etc/app d RO; modes a a/b
        for user in 5 33 4321; do as $user 'test -r a/b'; done; as 5 'echo >>a/b'`;
      expect(run(script)).toBe("7:750 7:640 yes yes no no");
    });

    it("are writable for each task that mounts them so", () => {
      const script = `${UPLOADED}; start 5 /app; modes a/b; start 6 /app; start 0 /app
        for user in 5 6 33 4321; do as $user "echo >>a/b; mkdir a/$user"; done`;
      expect(run(script)).toBe("5:640 yes yes yes no");
    });

    it("stay readable for a running task after an upload, unlike a task's own", () => {
      const script = `${UPLOADED}; start 5 /app d RO; rm $D/a/b; umask 027; put $D/a/b; put $D/own
        ln -s own $D/link; printf '/d/link\\0' >>$data/.group-only
        $AGENT/opt/cdktf-mesos/images/bin/grant-access --read $data; as 5 'test -r a/b'; as 5 'test -r own'`;
      expect(run(script)).toBe("yes no");
    });
  });

  it("keep the modes that strict programs want", () => {
    const script = `upload key job; chmod 600 $D/key; start 0 /certs/key d/key RO; start 0 /etc/cron.d/job d/job; modes key job`;
    expect(run(script)).toBe("999:600 0:644");
  });

  it("leave a task's private files and the targets of links unchanged", () => {
    const script = `mkdir $D; start 0 /data; put $D/own; put outside; chgrp 65500 outside; ln -s $PWD/outside $D/link
      chown 999 $D; chmod 700 $D; start 0 /data; modes . own; start 5 /data; modes . $PWD/outside`;
    expect(run(script)).toBe("999:700 0:644 999:700 0:644");
  });
});
