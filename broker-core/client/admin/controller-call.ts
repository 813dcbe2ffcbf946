import type { Api } from '../../kafka/protocol/api.ts'
import { errorName, isRetriable } from '../../kafka/model/kafka-errors.ts'
import { KafkaClientError } from '../client-error.ts'
import type { KafkaClient, RequestBody, RetryOptions, SendOptions } from '../kafka-client.ts'

/** How long the controller may work on a request. The response may take a little longer. */
export const controllerTimeoutMs = 20_000
const responseTimeoutMs = controllerTimeoutMs + 5_000

/**
 * A separate connection for changes. A broker answers the requests of a connection in order, so a request behind a long change
 * would time out. That would close the connection, and the change would be sent again although it is still running.
 */
export const changesConnection = 'changes'

/**
 * Sends a change to the controller, through any broker. The request is retried only if all error codes in the response are retriable,
 * which means that nothing was changed. It is also retried after a broken connection. The first attempt may then have succeeded, so that
 * callers get an error such as TOPIC_ALREADY_EXISTS.
 */
export function controllerCall<Req, Res>(
  client: KafkaClient,
  api: Api<Req, Res>,
  body: RequestBody<Req>,
  listErrorCodes: (reply: Res) => readonly number[],
  options: RetryOptions & Pick<SendOptions, 'versionMin'>,
): Promise<Res> {
  return client.retry(async () => {
    const reply = await client.send(
      api,
      body,
      { to: 'controller' },
      {
        timeoutMs: responseTimeoutMs,
        connectionName: changesConnection,
        versionMin: options.versionMin ?? 0,
        ...signalOf(options),
      },
    )
    const codes = listErrorCodes(reply)
    const [first] = codes
    if (first !== undefined && first !== 0 && codes.every(isSafeToRetry)) {
      // Throwing a retriable error makes `client.retry` send the request again.
      throw new KafkaClientError(errorName(first), { api: api.name })
    }
    return reply
  }, options)
}

/** After REQUEST_TIMED_OUT, the controller may still be making the change. */
const isSafeToRetry = (code: number): boolean =>
  code !== 0 && errorName(code) !== 'REQUEST_TIMED_OUT' && isRetriable(errorName(code))

export function signalOf(options: RetryOptions): Pick<RetryOptions, 'signal'> {
  return options.signal === undefined ? {} : { signal: options.signal }
}
