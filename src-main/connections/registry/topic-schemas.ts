import type { SubjectVersion, TopicSchemas } from '../../contract/views/registry.ts'
import type { Decoding } from '../../formats/decoders/decoding.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import type { HttpAddress } from '../http/http-address.ts'
import { fetchSubjectSchema } from './registry-schemas.ts'
import { HttpError } from '../http/http-error.ts'

interface TopicRecords {
  /** `prepare` loads the schemas that records refer to, and `whole` decodes a key or value. */
  readonly decoding: Pick<Decoding, 'prepare' | 'whole'>
  /** Fetches the topic's last records, newest first. */
  readonly newest: () => Promise<readonly LogRecord[]>
}

/**
 * Finds the key and value schemas of a topic. These are the latest versions of the subjects `<topic>-key` and `<topic>-value`. If such a
 * subject does not exist, the schema comes from the newest record that has one.
 */
export async function topicSchemas(
  registry: HttpAddress,
  topic: string,
  { decoding, newest: fetchNewestRecords }: TopicRecords,
): Promise<TopicSchemas> {
  const [key, value] = await Promise.all(['key', 'value'].map(part => fetchLatestVersion(registry, `${topic}-${part}`)))
  if (key !== undefined && value !== undefined) return { key, value }
  const records = await fetchNewestRecords()
  await decoding.prepare(records)
  const findSchemaInRecords = (part: 'key' | 'value'): SubjectVersion | null => {
    for (const record of records) {
      const bytes = record[part]
      const schema = bytes === null ? undefined : decoding.whole(part, bytes, record).schema
      if (schema !== undefined) return schema
    }
    return null
  }
  return { key: key ?? findSchemaInRecords('key'), value: value ?? findSchemaInRecords('value') }
}

/** Undefined if there is no such subject. */
async function fetchLatestVersion(registry: HttpAddress, subject: string): Promise<SubjectVersion | undefined> {
  try {
    return (await fetchSubjectSchema(registry, subject)).registeredAs
  } catch (error) {
    if (error instanceof HttpError && error.kind === 'missing') return undefined
    throw error
  }
}
