import { unescape } from 'node:querystring'
import type { RegistryFailure } from '../../../../broker-core/traffic/registry-errors.ts'
import { registryAdviceFor, unknownSchemaIdFix } from '../error-table.ts'
import type { Draft } from '../finding.ts'
import type { OddRecord } from '../records/odd-records.ts'
import { asSentence, formatTimes, joinSentences } from '../wording.ts'
import { type ClientContext, toOccurrences } from './client-context.ts'

/** Clients probe for settings, newer APIs and a first version, and clean up subjects that may not exist. */
const isProbe = ({ code, method, path }: RegistryFailure): boolean =>
  String(code).startsWith('404') &&
  (method === 'DELETE' || !/\/(subjects|schemas)\b/.test(path) || /\/(compatibility|associations)\//.test(path))

/** The schema that a request by id did not find, named as in `Format`. */
export function findMissedSchema({ code, path }: RegistryFailure): string | undefined {
  const id = code === 40403 ? /\/schemas\/(?:ids|guids)\/([^/]+)/.exec(path)?.[1] : undefined
  return id && `schema ${id}`
}

/** HTTP requests carry no client id, so these findings name only the subject and its topic. */
export const checkRegistry = (
  failures: readonly RegistryFailure[],
  topics: ClientContext['topics'],
  oddRecords: readonly OddRecord[],
): Draft[] =>
  failures.flatMap(failure => {
    const { code, count, message, method, path } = failure
    const advice = registryAdviceFor(code, message)
    if (advice === undefined || isProbe(failure)) return []
    const subject = unescape(/\/subjects\/([^/]+)/.exec(path)?.[1] ?? '')
    const unknownId = findMissedSchema(failure)
    // The finding about the record has the same fix, and also names the consumer.
    if (unknownId !== undefined && oddRecords.some(it => it.unknownSchema === unknownId && !it.isCandidate)) return []
    // Most keys have no schema, so clients check whether there is one.
    const isOptional = code === 40401 && method === 'GET' && subject.endsWith('-key')
    const topic = subject.replace(/-(key|value)$/, '')
    return {
      id: 'registry-error',
      sharedCause: unknownId === undefined ? `${code} ${subject}` : 'unknown id',
      role: isOptional ? 'advice' : 'error',
      level: isOptional ? 'hint' : 'risk',
      harmless: 'This is harmless if the application expects this response.',
      sentence:
        unknownId === undefined
          ? `Registry error${subject && ` for ${subject}`}: ${advice.cause}.`
          : `An application requests ${unknownId}, which the registry does not have.`,
      evidence: joinSentences(
        `${method} ${path} failed ${formatTimes(count.total)} with error ${code}.`,
        // The message about malformed JSON quotes the request.
        code !== 400 && `The registry said: ${asSentence(message)}`,
      ),
      cure: unknownId === undefined ? advice.fix : unknownSchemaIdFix,
      about: topics.has(topic) ? { kind: 'topic', topic } : { kind: 'cluster' },
      topics: topics.has(topic) ? [topic] : [],
      ...toOccurrences(count),
    }
  })
