import { createServer } from "node:net";
import type { ClusterEvent, Message } from "../../../../mesos/cluster-event";
import type { Terminal } from "../../../../mesos/execute/command-line";
import type { Flags } from "../../../../mesos/execute/flags";
import { ExecuteSession } from "../../../../mesos/execute/session";
import { STREAM_HEADER } from "../../../../mesos/http/response";
import { basicAuthorization } from "../../../../mesos/http/basic-auth";
import { SCHEDULER_PATH } from "../../../../mesos/http/scheduler-api";
import { MESSAGES } from "../../../../mesos/messages";
import type { TaskInfo } from "../../../../mesos/task-info";
import { WireResponse, LineStream, Peer, post, postForLines } from "../../wire/json-lines";
import { followLeader, MasterAddress } from "./leader-source";

/** A running mesos-execute of the lab, connected to the leader by HTTP. */
export class Connection {
  private readonly session: ExecuteSession;
  private leader?: MasterAddress;
  private stream?: LineStream;
  private streamId = "";
  private calls: Promise<unknown> = Promise.resolve();

  constructor(
    private readonly flags: Flags,
    task: TaskInfo,
    private readonly terminal: Terminal,
    private readonly finish: (code: number) => void,
  ) {
    this.session = new ExecuteSession(flags, task, {
      ...terminal,
      detect: () => this.leader && `${this.leader.host}:${this.leader.port}`,
      subscribe: (framework, info) => this.subscribe({ framework, info }),
      call: (event) => this.call(event),
      // the last calls still have to arrive
      finish: (code) => void this.calls.then(() => this.finish(code)),
    });
    this.session.start(listen());
    followLeader(
      flags.master ?? "",
      (leader) => this.switchTo(leader),
      (error) => this.exit("execute.cpp:1085", error.message),
    );
  }

  private switchTo(leader: MasterAddress | undefined): void {
    this.leader = leader;
    this.stream?.close();
    this.session.switchMaster();
  }

  private subscribe(body: object): boolean {
    if (this.leader === undefined) return false;
    this.streamId = "";
    this.stream = postForLines<Message>(this.peer(this.leader), SCHEDULER_PATH, body, {
      opened: (headers) => (this.streamId = String(headers[STREAM_HEADER])),
      message: (message) => this.session.hear(message),
      refused: (response) => this.refused(response),
      closed: (orderly) =>
        this.session.disconnected(orderly ? "ended" : this.streamId === "" ? undefined : "broken"),
    });
    return true;
  }

  /** Sends a call to the leader. A lost call is not repeated, because mesos-execute never checks the result of one. */
  private call(event: ClusterEvent): void {
    const { leader, streamId } = this;
    if (leader === undefined) return;
    const send = () => post(this.peer(leader), SCHEDULER_PATH, event, { [STREAM_HEADER]: streamId });
    this.calls = this.calls.then(send).catch(() => undefined);
  }

  private refused({ status, line, body }: WireResponse): void {
    if (status >= 400 && status < 500) {
      const text = `Received unexpected '${line}' (${body}) for SUBSCRIBE`;
      return this.exit("execute.cpp:674", MESSAGES.errorEvent(text));
    }
    this.session.disconnected();
  }

  private peer({ host, port }: MasterAddress): Peer {
    const { principal, secret = "" } = this.flags;
    const authorization = principal === undefined ? undefined : basicAuthorization({ principal, secret });
    return { host, port, authorization };
  }

  private exit(source: string, text: string): void {
    this.terminal.log("E", source, MESSAGES.exit(text));
    this.finish(1);
  }
}

/**
 * Opens a port, as libprocess does for as long as the program runs. Nothing ever connects to a mesos-execute.
 *
 * @returns the address
 */
function listen(ip = process.env.LIBPROCESS_IP ?? "0.0.0.0"): string {
  createServer((socket) => socket.destroy())
    .listen(0, ip)
    .unref();
  return ip;
}
