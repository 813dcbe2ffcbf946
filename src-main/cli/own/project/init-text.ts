// The text of the file that `init` writes, and the names of its schema files.
import { lstatSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { isNode, stringify } from 'yaml'
import type { DeclaredSchema, DeclaredTopic } from '../../../settings/project/cluster-description.ts'
import { editorSchemaName } from '../../../settings/project/editor-schema.ts'
import { projectDataName } from '../../../settings/project/find-project.ts'
import { extensionsBySchemaType } from '../../../settings/project/read-schemas.ts'
import { newestFormat, parseAsText } from '../../../settings/saved-format.ts'
import { CommandFailure } from '../../shell/failure.ts'

const clusterSection = `# Start this cluster with "brokerbench up", and run that again after a change.
cluster:
  brokers: 1
  # Without these, a port moves if another program is using it.
  # port: 9092
  # registryPort: 8081
`

export const sampleSections = `${clusterSection}
topics:
  - name: orders
    partitions: 3
    # configs: {cleanup.policy: compact}

# Avro, Protobuf or JSON Schema. The subject orders-value encodes the seeds of orders.
# schemas:
#   - {subject: orders-value, file: schemas/order.avsc}

# Each seed is produced once.
seeds:
  - topic: orders
    records:
      - {key: A-1, value: {id: A-1, total: 12.5}}
  # - {topic: orders, file: seed/orders.csv, keyField: id}
  # - {topic: orders, generate: 1000, keyField: id}
`

export interface SchemaWithFile extends DeclaredSchema {
  readonly file: string
  /** False if the project already has this file, with the same text. */
  readonly isNew: boolean
}

export function formatSections(topics: readonly DeclaredTopic[], schemas: readonly SchemaWithFile[]): string {
  const topicEntries = topics.map(({ name, partitions, configs = {} }) => ({
    name,
    partitions,
    configs: Object.keys(configs).length === 0 ? undefined : configs,
  }))
  const schemaEntries = schemas.map(({ subject, file, type, compatibility, references }) => ({
    subject,
    file,
    type: type === 'JSON' ? type : undefined,
    compatibility,
    references: references.length === 0 ? undefined : references,
  }))
  const lists = [{ topics: topicEntries }, ...(schemas.length === 0 ? [] : [{ schemas: schemaEntries }])]
  const seeds = `# Each seed is produced once.\n# seeds:\n#   - {topic: ${topics[0]?.name ?? 'orders'}, file: seed/records.jsonl}\n`
  return [clusterSection, ...lists.map(list => stringify(list, { lineWidth: 0 })), seeds].join('\n')
}

/** Of the existing text, only the format number changes. */
export function addSections(existing: string, sections: string): string {
  const modeline = existing.includes('yaml-language-server:')
    ? ''
    : `# yaml-language-server: $schema=./${projectDataName}/${editorSchemaName}\n`
  const text = existing === '' || existing.endsWith('\n') ? existing : `${existing}\n`
  const format = parseAsText(text).document.get('format', true)
  const [start, end] = isNode(format) ? (format.range ?? []) : []
  const head =
    start === undefined
      ? `${text}format: ${newestFormat}\n`
      : `${text.slice(0, start)}${Math.max(newestFormat, Number(String(format)) || 0)}${text.slice(end)}`
  // An empty line would become part of a final `|+` block.
  return `${modeline}${head}${/[|>]\d?\+/.test(text) ? '' : '\n'}${sections}`
}

const stemCharsMax = 100
const windowsDeviceName = /^(?=(con|prn|aux|nul|com\d|lpt\d)(\.|$))/i

/** Names each schema's file after its subject, so that it is valid and unique on every system, and replaces no other file. */
export function assignSchemaFiles(schemas: readonly DeclaredSchema[], folder: string): SchemaWithFile[] {
  const inspect = (name: string) => lstatSync(join(folder, name), { throwIfNoEntry: false })
  if (schemas.length > 0 && inspect('schemas')?.isDirectory() === false)
    throw new CommandFailure(`${join(folder, 'schemas')} is a link or a file. Rename it, or run init in another folder.`)
  const takenNames = new Set<string>()
  return schemas.map(schema => {
    const stem = schema.subject
      .replace(/\.(avsc|proto|json)$/, '')
      .replaceAll(/^\.|[^\w.-]/g, '_')
      .replace(windowsDeviceName, '_')
      .slice(0, stemCharsMax)
    for (let number = 1; ; number += 1) {
      const file = `schemas/${stem}${number === 1 ? '' : `-${number}`}${extensionsBySchemaType[schema.type]}`
      const stats = inspect(file)
      const isUsable = stats === undefined || (stats.isFile() && readFileSync(join(folder, file), 'utf8') === schema.text)
      if (!isUsable || takenNames.has(file.toLowerCase())) continue
      takenNames.add(file.toLowerCase())
      return { ...schema, file, isNew: stats === undefined }
    }
  })
}
