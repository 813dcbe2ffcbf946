import { execFile } from 'node:child_process'
import { appendFileSync, existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parse } from 'yaml'
import { nodeEnv } from '../../../broker-core/kafka/env/node/node-env.ts'
import { batchIsControl } from '../../../broker-core/kafka/records/batch-header.ts'
import { recordsOf } from '../../../broker-core/kafka/records/record-reader.ts'
import { partitionFiles } from '../../../src-main/log-files/partition-files.ts'
import { projectFolder } from '../app/serve-process.ts'

export interface ComposeService {
  readonly image: string
  readonly hostname: string
  readonly user: string
  readonly working_dir: string
  readonly command: readonly string[]
  readonly volumes: readonly string[]
  readonly ports: readonly string[]
}

export const readComposeServices = (folder: string) =>
  (parse(readFileSync(join(folder, 'compose.yaml'), 'utf8')) as { services: Record<string, ComposeService> }).services

/** Runs a built program to its end. */
export const runBuilt = (entry: 'export' | 'kafka-commands', ...args: readonly string[]) =>
  new Promise<{ readonly status: unknown; readonly stdout: string; readonly stderr: string }>(resolve => {
    execFile(process.execPath, [join(projectFolder, 'out', 'main', `${entry}.js`), ...args], (error, stdout, stderr) =>
      resolve({ status: error === null ? 0 : error.code, stdout, stderr }),
    )
  })

/** Returns each id's schema, as a registry would read them from one node's `_schemas` topic. */
export function readExportedSchemas(folder: string, node = 'kafka-1'): Map<number, string> {
  const { compression } = nodeEnv()
  const schemas = new Map<number, string>()
  for (const batch of partitionFiles(join(folder, node, 'data', '_schemas-0'), () => undefined).batches(0))
    for (const { value } of batchIsControl(batch, 0) ? [] : recordsOf(batch, compression)) {
      const { id, schema } = JSON.parse(value === null ? '{}' : Buffer.from(value).toString()) as { id?: number; schema: string }
      if (id !== undefined) schemas.set(id, schema)
    }
  return schemas
}

/** Adds an id to the ledger of a stopped cluster, as if its schema had been registered before a reset. Returns the schema. */
export function retireSchemaId(data: string, id: number): string {
  const path = join(data, 'schema-ids.jsonl')
  const schema = JSON.stringify({ type: 'record', name: `Retired${id}`, fields: [] })
  const entry = { subject: 'gone-value', version: 1, id, content: { type: 'AVRO', schema, references: [] }, referenceIds: [] }
  appendFileSync(path, `${existsSync(path) ? '' : '{"format":1}\n'}${JSON.stringify(entry)}\n`)
  return schema
}
