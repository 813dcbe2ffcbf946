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
  /** Whether it is a local cluster that keeps its data. Missing in older releases. */
  isPersistent: z.boolean().optional(),
  /** True while the brokers are stopped, so that another program may have their ports. Missing in older releases. */
  isStopped: z.boolean().optional(),
  /** The HTTP endpoint through which tests in other languages inject faults. Missing in older releases. */
  faultsUrl: z.string().optional(),
  /** The local schema registry, if one is running. Missing in older releases. */
  registryUrl: z.string().optional(),
  /** The HTTP API and its token. Missing in older releases. */
  apiUrl: z.string().optional(),
  apiToken: z.string().optional(),
  /** The last restore or reset since the start. It ends the commands that were writing to the cluster. */
  replaced: z.object({ atMs: z.number(), summary: z.string() }).optional(),
  /** The app's version and the local cluster's id. Missing for a proxy, and in older releases. */
  version: z.string().optional(),
  clusterId: z.string().optional(),
  /** The version of the control socket's protocol. Missing in older releases, which speak version 1. */
  protocolVersion: z.number().optional(),
})
export type RunningFile = z.output<typeof runningFile>
