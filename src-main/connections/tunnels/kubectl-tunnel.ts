import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { connect } from 'node:net'
import type { Duplex } from 'node:stream'
import { NetworkError } from '../../../broker-core/kafka/env/network.ts'
import type { Environment } from '../../base/process/child-processes.ts'
import { loadUserEnvironment } from '../../base/process/user-environment.ts'
import type { KubectlSettings } from '../../contract/views/tunnels.ts'
import { findKubernetesTarget, type KubernetesTarget } from './kubernetes-target.ts'
import { lastLine, startTimeoutMs, startTunnelProgram } from './tunnel-program.ts'
import { restartingTunnel, type Tunnel, TunnelError } from './tunnel.ts'

/** Each forward is a process, and the brokers control which addresses are requested. Further addresses are rejected. */
const forwardsMax = 100
/** After a forward has broken down, connections fail with kubectl's error for this long, so that a client that retries gets to see it. */
const breakdownPauseMs = 2_000

/**
 * One `kubectl port-forward` per address, started when a client first connects to it. Without a named context, the tunnel stays on the
 * context of its first successful forward, so that `kubectl config use-context` does not redirect it.
 */
export function kubectlTunnel(settings: KubectlSettings, bootstrapHosts: readonly string[], environment: Environment): Tunnel {
  const forwards = new Map<string, Tunnel>()
  let pinnedContext = settings.context
  /** Starts one kubectl process, and returns a function that connects through it. Aborting `lifetime` stops the process. */
  const start = async (target: KubernetesTarget, port: number, lifetime: AbortController) => {
    const env = await loadUserEnvironment(environment)
    const context = pinnedContext ?? (await readCurrentContext(env, lifetime.signal))
    if (lifetime.signal.aborted) throw new TunnelError('the tunnel was closed')
    const openSocket = await startForward(kubectlArguments(context, target, port), target, env, lifetime)
    pinnedContext ??= context
    return openSocket
  }
  return {
    async open(endpoint) {
      const target = findKubernetesTarget(endpoint.host, { namespace: settings.namespace, bootstrapHosts })
      if (target === undefined)
        throw new NetworkError(
          'not-found',
          `${endpoint.host} does not match a pod or service: map it to one, as in ${endpoint.host}=kafka-0`,
        )
      // All forwards use the same context, so the key leaves it out.
      const key = kubectlArguments(null, target, endpoint.port).join(' ')
      if (!forwards.has(key) && forwards.size >= forwardsMax)
        throw new TunnelError(`kubectl already forwards to ${forwardsMax} addresses, which is the limit`)
      const forward = forwards.get(key) ?? restartingTunnel(lifetime => start(target, endpoint.port, lifetime))
      forwards.set(key, forward)
      return await forward.open(endpoint)
    },
    retry() {
      for (const forward of forwards.values()) forward.retry()
    },
    close() {
      for (const forward of forwards.values()) forward.close()
    },
  }
}

/** Null if kubectl has no context, as inside a pod, or cannot run. The forward then reports why. */
function readCurrentContext(env: Environment, signal: AbortSignal): Promise<string | null> {
  return new Promise(resolve => {
    execFile(
      'kubectl',
      ['config', 'current-context'],
      { env, signal, timeout: startTimeoutMs, windowsHide: true },
      (error, output) => resolve(error === null ? output.trim() || null : null),
    )
  })
}

/** Values are passed as `--name=value`, so that none can be mistaken for an option. kubectl chooses the local port. */
function kubectlArguments(context: string | null, { resource, namespace }: KubernetesTarget, port: number): readonly string[] {
  return [
    'port-forward',
    '--address=127.0.0.1',
    ...(context === null ? [] : [`--context=${context}`]),
    ...(namespace === undefined ? [] : [`--namespace=${namespace}`]),
    resource,
    `:${port}`,
  ]
}

async function startForward(
  args: readonly string[],
  { resource }: KubernetesTarget,
  env: Environment,
  lifetime: AbortController,
) {
  const name = `kubectl port-forward to ${resource}`
  const toError = (reason: string, stderr: string) =>
    new TunnelError([`${name} ${reason}`, lastLine(stderr)].filter(Boolean).join(': '))
  const findBreakdown = (stderr: string) => {
    const error = findForwardingError(stderr)
    return error === undefined ? undefined : new TunnelError(`${name} has failed: ${error}`, { pauseMs: breakdownPauseMs })
  }
  const ready = /^Forwarding from 127\.0\.0\.1:(\d+) ->/m
  const readyMatch = await startTunnelProgram({ program: 'kubectl', args, env, ready, toError, findBreakdown }, lifetime)
  const port = Number(readyMatch[1])
  return async (): Promise<Duplex> => {
    const socket = connect({ host: '127.0.0.1', port, noDelay: true })
    await once(socket, 'connect').catch(() => {
      lifetime.abort()
      throw new TunnelError(`${name} has ended`)
    })
    return socket
  }
}

const forwardingError = /(?:error creating (?:error|forwarding) stream|an error occurred forwarding).*/

/**
 * Returns the logged error that shows that a forward has broken down. When kubectl cannot create or forward a stream, it keeps running,
 * but fails every later connection in the same way. A connection that one side has reset is logged too, but is harmless.
 */
export function findForwardingError(stderr: string): string | undefined {
  const completeLines = stderr.split('\n').slice(0, -1)
  const errors = completeLines.flatMap(line => forwardingError.exec(extractLogMessage(line))?.[0] ?? [])
  return errors.find(error => !/reset by peer|broken pipe/.test(error))?.slice(0, 500)
}

/** Newer releases write structured logs, in which the error is a quoted field: `err="…"`, with `\"` for a quote inside it. */
const extractLogMessage = (line: string): string => / err="((?:\\.|[^"\\])*)"/.exec(line)?.[1]?.replaceAll('\\"', '"') ?? line
