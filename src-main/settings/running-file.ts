import { join } from 'node:path'
import { z } from 'zod'

/** The file in which a running app publishes its control socket for the CLI. Only the owner of the data directory can read it. */
export const runningFileOf = (dataDirectory: string): string => join(dataDirectory, 'running.json')

export const runningFile = z.object({
  /** The port of the control socket, on the loopback address. */
  port: z.number().int().min(1).max(65_535),
  /** Authenticates requests. Regenerated at each start. */
  token: z.string(),
  /** Lets the CLI check that a response comes from the app. After a crash this file remains, and any process may take the port. */
  proof: z.string(),
  /** The ports that Kafka clients connect to. */
  brokerPorts: z.array(z.number()),
  /** Whether it is a local cluster that keeps its data. */
  isPersistent: z.boolean().optional(),
  /** True while the brokers are stopped, so that another program may have their ports. */
  isStopped: z.boolean().optional(),
  /** The HTTP endpoint through which tests in other languages inject faults. */
  faultsUrl: z.string(),
  /** The local schema registry, if one is running. */
  registryUrl: z.string().optional(),
  /** The HTTP API and its token. */
  apiUrl: z.string().optional(),
  apiToken: z.string().optional(),
  /** The last restore or reset since the start. It ends the commands that were writing to the cluster. */
  replaced: z.object({ atMs: z.number(), summary: z.string() }).optional(),
  /** The app's version and the local cluster's id. Missing for a proxy. */
  version: z.string().optional(),
  clusterId: z.string().optional(),
  /** A server of a lower version would also run the commands that are meant for a copy of its directory. */
  protocolVersion: z.number().min(3),
})
export type RunningFile = z.output<typeof runningFile>
