import type { ContainersOption } from '../local-cluster/containers/container-address.ts'
import type { ListenerOptions } from '../local-cluster/security/listener-options.ts'
import type { DeclaredTopic } from '../settings/project/cluster-description.ts'

/** Options of `serve` and of the desktop app. */
export interface ServeOptions {
  readonly brokers: number | undefined
  /** The port of the first broker; the others use the following ones. Undefined: 9092, or the next free ports. */
  readonly port: number | undefined
  readonly dataDirectory: string | undefined
  readonly uiPort: number | undefined
  readonly ui: boolean
  /** The port of the schema registry; undefined if there is none. */
  readonly registryPort: number | undefined
  /** Starts a schema registry even without `registryPort`: on the port from the settings, or on the first free default port. */
  readonly hasRegistry: boolean
  /** Kafka's server properties. If one is given twice, the last value wins. */
  readonly overrides: Readonly<Record<string, string>>
  /** `host:port,host:port` of another cluster to show instead of starting one. */
  readonly open: string | undefined
  /** Uses a temporary data directory, and free ports unless they are specified. The cluster stops when the parent process exits. */
  readonly isEphemeral: boolean
  /** The path of a project's file or folder. The other options override it. */
  readonly file?: string | undefined
  /** The topics that the cluster has at its start and after each reset. */
  readonly topics: readonly DeclaredTopic[]
  /** The path of a bundle that the cluster imports at its start and after each reset. */
  readonly from: string | undefined
  /** Adds a listener with TLS and SASL. `names` are additional host names for its certificate. */
  readonly security: { readonly names: readonly string[]; readonly listener?: ListenerOptions } | undefined
  readonly containers?: ContainersOption
  /** Prints the `ready` line as JSON. */
  readonly readyJson: boolean
}
