import type { Controller } from '../../controller/controller.ts'
import { decideDeleteAcls } from '../../controller/decisions/acls.ts'
import { deleteAcls } from '../../../kafka/protocol/messages/31-delete-acls.ts'
import { handler, type Handler } from '../handler.ts'
import { securityDisabled } from './29-describe-acls.ts'
import { createControllerHandler, notController } from './decided.ts'

/**
 * Handles DeleteAcls (31) at the controller (SEC-15). `createControllerHandler` runs `decideDeleteAcls`, and responds once its records
 * are committed.
 * The last argument builds the response of a node that is not the active controller.
 */
export const deleteAclsHandler = (controller: Controller): Handler<typeof deleteAcls> =>
  createControllerHandler(deleteAcls, controller, decideDeleteAcls, ({ filters }) => ({
    throttleTimeMs: 0,
    filterResults: filters.map(() => ({ ...notController, matchingAcls: [] })),
  }))

/** Handles DeleteAcls (31) if no authorizer is configured: every filter fails with SECURITY_DISABLED. */
export const deleteNoAclsHandler = (): Handler<typeof deleteAcls> =>
  handler(deleteAcls, ({ filters }) => ({
    throttleTimeMs: 0,
    filterResults: filters.map(() => ({ ...securityDisabled, matchingAcls: [] })),
  }))
