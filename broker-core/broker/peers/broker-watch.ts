import type { BrokerWatch } from '../controller/broker-watch.ts'
import type { Env } from '../../kafka/env/env.ts'
import { NetworkError, type Endpoint, type Socket } from '../../kafka/env/network.ts'

const connectTimeoutMs = 1000
/** The pause before reconnecting: long enough for the system to finish closing the port, and too short to matter. */
const reconnectPauseMinMs = 5
/** The first pause after a refusal, while the broker has never been reached. It doubles with each failed attempt. */
const refusedPauseMinMs = 50
/** The limit for both pauses. It is also the pause after a failure that does not show whether the broker is gone. */
const pauseMaxMs = 1000
/** After a connection that was shorter than this, as at a broker that is at its connection limit, the reconnect pause doubles. */
const shortLifeMs = 2000

/**
 * Lets the controller notice at once that a broker's process has ended. It holds an idle connection to the broker's client listener,
 * and reconnects when that closes. A refusal then means that no process listens there any more. A broken network, a paused process or a
 * broker at its connection limit causes no refusal; these are left to the session timeout.
 */
export function brokerWatch(env: Pick<Env, 'network' | 'timers' | 'clock'>, onError: (error: unknown) => void): BrokerWatch {
  const pause = (delayMs: number) => new Promise<void>(resolve => env.timers.after(delayMs, resolve))
  return {
    watch(endpoint, onRefused) {
      let isCancelled = false
      let socket: Socket | undefined
      let wasReached = false
      let reconnectPauseMs = reconnectPauseMinMs
      let refusedPauseMs = refusedPauseMinMs
      const isWatched = () => !isCancelled
      const keepConnected = async (): Promise<void> => {
        while (isWatched()) {
          const socketOrFailure = await connect(env, endpoint)
          if (!isWatched()) return typeof socketOrFailure === 'string' ? undefined : socketOrFailure.destroy()
          // If the broker was never reached, its address may just be wrong, so the watch continues after a refusal.
          if (socketOrFailure === 'refused' && wasReached) return onRefused(/* wasReached */ true)
          if (socketOrFailure === 'refused') onRefused(/* wasReached */ false)
          if (typeof socketOrFailure === 'string') {
            await pause(socketOrFailure === 'refused' ? refusedPauseMs : pauseMaxMs)
            refusedPauseMs = Math.min(pauseMaxMs, refusedPauseMs * 2)
            continue
          }
          wasReached = true
          socket = socketOrFailure
          const connectedAtMs = env.clock.monotonicMs()
          await waitUntilClosed(socketOrFailure)
          const wasShortLived = env.clock.monotonicMs() - connectedAtMs < shortLifeMs
          reconnectPauseMs = wasShortLived ? Math.min(pauseMaxMs, reconnectPauseMs * 2) : reconnectPauseMinMs
          await pause(reconnectPauseMs)
        }
      }
      keepConnected().catch(onError)
      return () => {
        isCancelled = true
        socket?.destroy()
      }
    },
  }
}

async function connect(env: Pick<Env, 'network'>, endpoint: Endpoint): Promise<Socket | 'refused' | 'unknown'> {
  try {
    return await env.network.connect(endpoint, { timeoutMs: connectTimeoutMs })
  } catch (error) {
    return error instanceof NetworkError && error.kind === 'refused' ? 'refused' : 'unknown'
  }
}

const waitUntilClosed = (socket: Socket): Promise<void> =>
  new Promise(resolve => socket.setHandlers({ data() {}, drained() {}, closed: () => resolve() }))
