import type { Controller } from '../../controller/controller.ts'
import { decideScramCredentials } from '../../controller/decisions/scram.ts'
import type { RequestOf } from '../../../kafka/protocol/api.ts'
import { alterUserScramCredentials } from '../../../kafka/protocol/messages/51-alter-user-scram-credentials.ts'
import type { Handler } from '../handler.ts'
import { createControllerHandler, notController } from './decided.ts'

/**
 * Handles AlterUserScramCredentials (51, rule SEC-07). On the active controller, `decideScramCredentials` computes the metadata records
 * and the response. Any other node responds with NOT_CONTROLLER for each user.
 */
export function alterUserScramCredentialsHandler(controller: Controller): Handler<typeof alterUserScramCredentials> {
  return createControllerHandler(alterUserScramCredentials, controller, decideScramCredentials, buildNotControllerResponse)
}

function buildNotControllerResponse({ deletions, upsertions }: RequestOf<typeof alterUserScramCredentials>) {
  const users = new Set([...deletions, ...upsertions].map(({ name }) => name))
  return { throttleTimeMs: 0, results: [...users].map(user => ({ user, ...notController })) }
}
