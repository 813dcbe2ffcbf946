import type { Controller } from '../../controller/controller.ts'
import { decideCreateAcls } from '../../controller/decisions/acls.ts'
import { createAcls } from '../../../kafka/protocol/messages/30-create-acls.ts'
import { handler, type Handler } from '../handler.ts'
import { securityDisabled } from './29-describe-acls.ts'
import { createControllerHandler, notController } from './decided.ts'

/**
 * CreateAcls (30) at the controller (SEC-15). `decideCreateAcls` returns the metadata records and the response. The last argument builds
 * the response of a node that is not the active controller.
 */
export const createAclsHandler = (controller: Controller): Handler<typeof createAcls> =>
  createControllerHandler(createAcls, controller, decideCreateAcls, ({ creations }) => ({
    throttleTimeMs: 0,
    results: creations.map(() => notController),
  }))

/** CreateAcls (30) on a node without an authorizer: every creation fails with SECURITY_DISABLED. */
export const createNoAclsHandler = (): Handler<typeof createAcls> =>
  handler(createAcls, ({ creations }) => ({ throttleTimeMs: 0, results: creations.map(() => securityDisabled) }))
