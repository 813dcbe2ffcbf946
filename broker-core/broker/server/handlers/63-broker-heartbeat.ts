import type { Controller } from '../../controller/controller.ts'
import { decideBrokerHeartbeat } from '../../controller/decisions/heartbeat.ts'
import { brokerHeartbeat } from '../../../kafka/protocol/messages/63-broker-heartbeat.ts'
import type { Handler } from '../handler.ts'
import { createControllerHandler, notController } from './decided.ts'

/**
 * BrokerHeartbeat (63) at the controller. Extends the broker's session, and decides whether it is fenced (REPL-20) and whether it may
 * complete a controlled shutdown (REPL-19).
 */
export function brokerHeartbeatHandler(controller: Controller): Handler<typeof brokerHeartbeat> {
  const createNotControllerResponse = () => ({
    throttleTimeMs: 0,
    errorCode: notController.errorCode,
    isCaughtUp: false,
    isFenced: true,
    shouldShutDown: false,
  })
  // `createControllerHandler` creates a handler that responds once the controller's decision is committed, or with the error if it is not
  // active.
  const { api, handle } = createControllerHandler(brokerHeartbeat, controller, decideBrokerHeartbeat, createNotControllerResponse)
  return {
    api,
    handle(request, context) {
      controller.heartbeatReceived(request)
      return handle(request, context)
    },
  }
}
