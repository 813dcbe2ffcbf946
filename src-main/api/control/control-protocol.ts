import type { Failure } from '../../contract/failure.ts'

/**
 * The control socket, through which the CLI and MCP reach a running app or proxy. A client sends one line of JSON, with the `token` from
 * `running.json` and a `request`. The server sends one line for each item of a stream, then a last line, and closes the connection.
 * A client cancels its request by closing the connection. The server writes `running.json` into its data directory when it starts.
 *
 * The line also has the `directory` (a `DirectoryIdentity`) in which the client found `running.json`. A copy of a data
 * directory has the same file, so the server runs no request that is meant for another directory.
 *
 * `up` restarts the cluster of another release. So the ping, `project.describe` and `project.stop` must keep their wire format.
 */
export interface ControlRequest {
  /** The operation to call, such as `faults.add`. */
  readonly name: string
  readonly input?: unknown
  readonly transport: 'cli' | 'mcp' | 'mcp-write'
}

export interface ControlResponse {
  /** A secret from `running.json`, with which the server authenticates itself to the client. */
  readonly proof?: string
  /** Present in all lines except the last one. */
  readonly item?: unknown
  /** The result of a call, or the last item of a stream. */
  readonly answer?: unknown
  /** The message of `failure`. */
  readonly error?: string
  readonly failure?: Failure
  /** The server's own directory, if the request was meant for another one. */
  readonly servedDirectory?: string
}

export const controlProtocolVersion = 3
