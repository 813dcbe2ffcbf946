import { uuidFromRandom } from '../../kafka/base/bytes/uuid.ts'
import type { ControllerChannel } from '../controller/controller-channel.ts'
import { registeredFeatures } from '../controller/feature-levels.ts'
import type { Env } from '../../kafka/env/env.ts'
import { controllerRegistration } from '../../kafka/protocol/messages/70-controller-registration.ts'

interface ControllerRegistrationOptions {
  readonly nodeId: number
  readonly listener: { readonly name: string; readonly host: string; readonly port: number; readonly securityProtocol: number }
  readonly channel: ControllerChannel
  readonly env: Pick<Env, 'random' | 'timers' | 'logger'>
}

const retryDelayMs = 5_000

/**
 * KIP-919: registers this controller with the active controller, and retries until it succeeds. Returns a function that stops the retries.
 */
export function registerController(options: ControllerRegistrationOptions): () => void {
  const { channel, env, listener, nodeId } = options
  let isCancelled = false
  const request = {
    controllerId: nodeId,
    incarnationId: uuidFromRandom(env.random.bytes(16)),
    zkMigrationReady: false,
    listeners: [listener],
    features: registeredFeatures,
  }
  const tryToRegister = async (): Promise<void> => {
    try {
      const { errorCode } = await channel.send(controllerRegistration, request)
      if (errorCode === 0) return
    } catch (error) {
      if (!isCancelled) env.logger.write('warn', 'controller.registration-failed', { node: nodeId, error: String(error) })
    }
    if (!isCancelled) env.timers.after(retryDelayMs, () => void tryToRegister())
  }
  void tryToRegister()
  return () => {
    isCancelled = true
  }
}
