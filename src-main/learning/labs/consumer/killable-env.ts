// Lets the consumer lab simulate the crash of a consumer that runs inside this process. A client does all its networking and timing
// through its `ClientEnv`, so cutting that off stops the client without a clean shutdown.
import type { ClientEnv } from '../../../../broker-core/client/client-options.ts'
import type { CancelTimer, Timers } from '../../../../broker-core/kafka/env/clock.ts'
import type { Network, Socket } from '../../../../broker-core/kafka/env/network.ts'

export interface KillableEnv {
  readonly env: ClientEnv
  /** Stops everything that uses `env`, like `kill -9`: connections break, and none of its code runs again. */
  kill(): void
}

export function killableEnv(env: ClientEnv): KillableEnv {
  const life = { isOver: false }
  const sockets = new Set<Socket>()
  const pendingTimers = new Set<CancelTimer>()
  return {
    env: { ...env, network: killableNetwork(env.network, life, sockets), timers: killableTimers(env.timers, pendingTimers) },
    kill() {
      life.isOver = true
      for (const cancel of [...pendingTimers]) cancel()
      for (const socket of sockets) socket.destroy()
      sockets.clear()
    },
  }
}

/** Shared with the network wrapper, which checks it before every callback. */
interface Life {
  isOver: boolean
}

/** Returns a promise that never settles. Code that awaits it never resumes, and is garbage-collected together with it. */
const never = (): Promise<never> => new Promise(() => undefined)

/** Wraps the network so that `sockets` always has the open connections, and no callback runs after the kill. */
const killableNetwork = (network: Network, life: Life, sockets: Set<Socket>): Network => ({
  listen: network.listen,
  async connect(endpoint, options) {
    if (life.isOver) return never()
    const socket = await network.connect(endpoint, options)
    if (life.isOver) {
      socket.destroy()
      return never()
    }
    sockets.add(socket)
    return {
      ...socket,
      setHandlers: handlers =>
        socket.setHandlers({
          data(bytes) {
            if (!life.isOver) handlers.data(bytes)
          },
          drained() {
            if (!life.isOver) handlers.drained()
          },
          closed(error) {
            sockets.delete(socket)
            if (!life.isOver) handlers.closed(error)
          },
        }),
    }
  },
})

/** Wraps the timers so that `pendingTimers` always has the cancel function of each timer that has not fired yet. */
function killableTimers(timers: Timers, pendingTimers: Set<CancelTimer>): Timers {
  const startTracked = (start: (callback: () => void) => CancelTimer, callback: () => void): CancelTimer => {
    const cancelUnderlying = start(() => {
      pendingTimers.delete(cancel)
      callback()
    })
    const cancel = (): void => {
      pendingTimers.delete(cancel)
      cancelUnderlying()
    }
    pendingTimers.add(cancel)
    return cancel
  }
  return {
    after: (delayMs, callback) => startTracked(fire => timers.after(delayMs, fire), callback),
    soon: callback => startTracked(fire => timers.soon(fire), callback),
  }
}
