// Declares the app's API for chaos testing. A `call` returns one response, and a `stream` yields items until it ends or is cancelled.
// `writes` marks an operation that changes a cluster, which a read-only connection rejects. `transports` defaults to the UI only.
import { z } from 'zod'
import type { ApiErrorsView, FaultPreview, FaultView } from '../views/faults.ts'
import { call, onConnection, stream, noInput } from './common.ts'
import type { ProxyView } from '../views/proxy.ts'
import type { ScenarioPlan, ScenarioProblem, ScenarioRunView, ShippedScenarioView } from '../views/scenarios.ts'

const text = z.string().max(100_000)
/** The name of a built-in scenario, or the text of a scenario file. */
const scenarioSource = z.union([z.object({ name: z.string().min(1).max(100) }), z.object({ text })])

/** A scenario is a timeline of faults, with expectations. One at a time runs on the local cluster, against the connected applications. */
export const scenariosCalls = {
  'scenarios.list': call<readonly ShippedScenarioView[]>()(noInput, { writes: false }),
  /** Returns the problems in the text, which are none for a valid scenario. */
  'scenarios.check': call<readonly ScenarioProblem[]>()(z.object({ text }), { writes: false }),
  /** A dry run: what the scenario would need and do. */
  'scenarios.plan': call<ScenarioPlan>()(scenarioSource, { writes: false }),
  /** Resolves when the run has started. Rejected while another one is running, or if the local cluster does not meet its requirements. */
  'scenarios.run': call<null>()(scenarioSource, { writes: true }),
  /** Resolves when the run and its faults have ended. */
  'scenarios.stop': call<null>()(noInput, { writes: true }),
  /** The state of the current or latest run, about twice a second. Null before the first run. */
  'scenarios.watch': stream<ScenarioRunView | null>()(noInput, { writes: false }),
} as const

/** A proxy runs locally in front of a remote cluster, so that faults can be injected into its clients' traffic. */
export const proxyCalls = {
  /** Resolves when the proxy is listening. Does nothing if it is already running. */
  'proxy.start': call<ProxyView>()(onConnection, { writes: false }),
  /** Resolves when the proxy's ports are closed. */
  'proxy.stop': call<null>()(onConnection, { writes: false }),
  /** The running proxies, after each change. */
  'proxy.watch': stream<readonly ProxyView[]>()(noInput, { writes: false }),
} as const

const withFault = onConnection.extend({ fault: z.record(z.string(), z.unknown()) })

/**
 * Returns the connection that a fault writes to, or null for none. On any connection but the local one, a fault only affects the proxy,
 * so it is allowed even if the connection is read-only.
 */
const findWrittenConnection = ({ connection }: { readonly connection: string }) => (connection === 'local' ? connection : null)

/** Faults of the local cluster, or of a connection's proxy. */
export const faultsCalls = {
  /** Resolves when the fault is active. The cluster or the proxy validates its fields. */
  'faults.add': call<FaultView>()(withFault, { writes: findWrittenConnection, transports: ['ui', 'cli', 'library', 'http'] }),
  /** A dry run of `faults.add`, which rejects invalid fields in the same way. */
  'faults.describe': call<FaultPreview>()(withFault, { writes: false }),
  /** Active and recently ended faults, oldest first. */
  'faults.list': call<readonly FaultView[]>()(onConnection, { writes: false, transports: ['ui', 'cli', 'library', 'http'] }),
  /** The list after each change, and twice a second while a fault is active. */
  'faults.watch': stream<readonly FaultView[]>()(onConnection, { writes: false, transports: ['ui', 'http'] }),
  /** Ends a fault. If it stopped a broker, this resolves when the broker is running again. */
  'faults.remove': call<null>()(onConnection.extend({ id: z.number().int() }), {
    writes: findWrittenConnection,
    transports: ['ui', 'cli', 'library', 'http'],
  }),
  /** Ends all faults. */
  'faults.clear': call<null>()(onConnection, { writes: findWrittenConnection, transports: ['ui', 'cli', 'library', 'http'] }),
  /** The Kafka APIs that a fault can target, each with the errors that can be injected. */
  'faults.errors': call<readonly ApiErrorsView[]>()(onConnection, { writes: false }),
} as const
