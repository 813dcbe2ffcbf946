import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { createInMemoryRegistry } from '../../helpers/fakes/in-memory-registry.ts'

/**
 * Requests and what release 8.3.1 of Confluent's registry returned, in a new context: the error code, or the body without the time and
 * the wording. A path with `!` is outside of the context.
 */
interface Recording {
  readonly name: string
  readonly steps: readonly (readonly [request: string, result: unknown])[]
}

const file = join(import.meta.dirname, '..', '..', 'fixtures', 'schema-registry', 'answers.json')
const recordings = JSON.parse(readFileSync(file, 'utf8')) as readonly Recording[]

/** Strips the members that are irrelevant or worded differently. */
const plain = (result: unknown): unknown =>
  result === undefined
    ? null
    : JSON.parse(JSON.stringify(result), (name, value: unknown) =>
        (name === 'deleted' && value === false) || name === 'messages' ? undefined : value,
      )

it.each(recordings.map(recording => [recording.name, recording] as const))(
  'answers as Confluent’s registry: %s',
  async (_name, { steps }) => {
    const { ask } = createInMemoryRegistry()
    for (const [request, expected] of steps) {
      const [, method = '', path = '', body = ''] = /^(\S+) (\S+) ?(.*)$/.exec(request) ?? []
      const url = path.startsWith('/!') ? `/${path.slice(2)}` : `/contexts/.here${path}`
      const result = await ask(`${method} ${url}`, JSON.parse(body === '' ? '{}' : body) as object)
      // A text is already JSON.
      expect([request, plain(typeof result === 'string' ? JSON.parse(result) : result)]).toEqual([request, expected])
    }
  },
)
