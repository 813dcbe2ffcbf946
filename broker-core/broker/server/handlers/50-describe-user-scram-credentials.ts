import { groupedBy } from '../../../kafka/base/grouped-by.ts'
import type { MetadataImage, ScramCredential } from '../../controller/image.ts'
import { errorCode } from '../../../kafka/model/kafka-errors.ts'
import type { ResponseOf } from '../../../kafka/protocol/api.ts'
import { describeUserScramCredentials } from '../../../kafka/protocol/messages/50-describe-user-scram-credentials.ts'
import { handler, type Handler } from '../handler.ts'

type Result = ResponseOf<typeof describeUserScramCredentials>['results'][number]

/**
 * DescribeUserScramCredentials (50), SEC-07: returns each user's mechanisms and iteration counts, but never a key. A request with a null
 * or empty list of users describes all users.
 */
export function describeUserScramCredentialsHandler(deps: {
  image(): MetadataImage
}): Handler<typeof describeUserScramCredentials> {
  return handler(describeUserScramCredentials, ({ users }) => {
    const byUser = groupedBy(deps.image().scramCredentials.values(), credential => credential.name)
    const requested = users === null || users.length === 0 ? [...byUser.keys()] : users.map(user => user.name)
    const results = [...new Set(requested)].map(user => {
      const isRepeated = requested.filter(name => name === user).length > 1
      return isRepeated
        ? toErrorResult(
            user,
            'DUPLICATE_RESOURCE',
            `Cannot describe SCRAM credentials for the same user twice in a single request: ${user}`,
          )
        : describeUser(user, byUser.get(user))
    })
    return { throttleTimeMs: 0, errorCode: 0, errorMessage: null, results }
  })
}

function describeUser(user: string, credentials: readonly ScramCredential[] | undefined): Result {
  if (credentials === undefined) {
    return toErrorResult(user, 'RESOURCE_NOT_FOUND', `Attempt to describe a user credential that does not exist: ${user}`)
  }
  const credentialInfos = credentials.map(({ mechanism, iterations }) => ({ mechanism, iterations }))
  return { user, errorCode: 0, errorMessage: null, credentialInfos }
}

const toErrorResult = (user: string, error: 'DUPLICATE_RESOURCE' | 'RESOURCE_NOT_FOUND', errorMessage: string): Result => ({
  user,
  errorCode: errorCode(error),
  errorMessage,
  credentialInfos: [],
})
