import { bridge } from '../../bridge/bridge.ts'

/**
 * Call this when the user is about to open a topic, so that its first page need not wait for a worker process to start. A failure is
 * ignored, because the page would then report it.
 */
export const prepareWorker = (): void => void bridge.call('app.prepareWorker', undefined).catch(() => undefined)
