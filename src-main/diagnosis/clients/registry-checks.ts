// Turns the errors that the schema registry has returned to applications into drafts of findings.
import { unescape } from 'node:querystring'
import type { RegistryFailure } from '../../../broker-core/traffic/registry-errors.ts'
import { registryAdviceFor, unknownSchemaIdFix } from '../error-table.ts'
import type { Draft } from '../finding.ts'
import type { OddRecord } from '../records/odd-records.ts'
import { asSentence, formatTimes, joinSentences } from '../wording.ts'
import { type ClientContext, toOccurrences } from './client-context.ts'
import { notRecovered } from '../lifetime.ts'

/** Whether a "not found" error (404, or a code such as 40401) is a normal part of how clients work. */
function isProbe({ code, method, path }: RegistryFailure): boolean {
  if (!String(code).startsWith('404')) return false
  // Clients clean up subjects that may not exist.
  if (method === 'DELETE') return true
  const probesSettingOrApi = !/\/(subjects|schemas)\b/.test(path) || path.includes('/associations/')
  // A compatibility check finds nothing as long as a subject has no version.
  return probesSettingOrApi || path.includes('/compatibility/')
}

const subjectNotFound = 40401
const schemaNotFound = 40403

/** Returns a name such as `schema 7` if a request for a schema by its id or GUID has found none. */
export function findMissedSchema({ code, path }: RegistryFailure): string | undefined {
  const id = code === schemaNotFound ? /\/schemas\/(?:ids|guids)\/([^/]+)/.exec(path)?.[1] : undefined
  return id && `schema ${id}`
}

/**
 * HTTP requests carry no client id, so these findings name only the subject and its topic. `oddRecords` are the unusual records at which
 * consumers have stopped, which have findings of their own.
 */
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
    const missingSchema = findMissedSchema(failure)
    // Skip the error if a consumer has certainly stopped at a record with this id (a candidate is only a guess). The finding about that
    // record has the same fix, and also names the consumer.
    if (missingSchema !== undefined && oddRecords.some(it => it.unknownSchema === missingSchema && !it.isCandidate)) return []
    // Most keys have no schema, so clients check whether there is one.
    const isOptional = code === subjectNotFound && method === 'GET' && subject.endsWith('-key')
    const topic = subject.replace(/-(key|value)$/, '')
    return {
      id: 'registry-error',
      sharedCause: missingSchema === undefined ? `${code} ${subject}` : 'unknown id',
      ...(isOptional && { isHint: true, roleOverride: 'advice' }),
      harmless: 'This is harmless if the application expects this response.',
      sentence:
        missingSchema === undefined
          ? `Registry error${subject && ` for ${subject}`}: ${advice.cause}.`
          : `An application requests ${missingSchema}, which the registry does not have.`,
      evidence: joinSentences(
        `${method} ${path} failed ${formatTimes(count.total)} with error ${code}.`,
        // The message of error 400 (malformed JSON) is left out, because it quotes the request.
        code !== 400 && `The registry said: ${asSentence(message)}`,
      ),
      cure: missingSchema === undefined ? advice.fix : unknownSchemaIdFix,
      about: topics.has(topic) ? { kind: 'topic', topic } : { kind: 'cluster' },
      topics: topics.has(topic) ? [topic] : [],
      ...toOccurrences(count),
      // The registry's tracker forgets the errors that a success has resolved.
      recovery: notRecovered,
    }
  })
