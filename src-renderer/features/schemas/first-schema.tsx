import { useState } from 'react'
import type { InferredSchemas, SchemaType } from '../../../src-main/contract/views/registry.ts'
import { useCall } from '../../bridge/use-call.ts'
import { Select } from '../../widgets/controls/select.tsx'
import { Loaded } from '../../widgets/display/states.tsx'
import type { SchemaDraft } from './draft-editor.tsx'
import { DraftView } from './draft-view.tsx'
import { SubjectHead, useSubjectTopic } from './subject-head.tsx'
import styles from './subject.module.css'
import { texts } from './texts.ts'

const words = texts.subject

const types = (['AVRO', 'JSON', 'PROTOBUF'] as const).map(value => ({ value, label: texts.types[value] }))

interface FirstSchemaProps {
  readonly connection: string
  readonly subject: string
  readonly onRegistered: () => void
}

/** Creates a subject's first schema. The draft is inferred from the topic's newest JSON records, or else starts as an example. */
export function FirstSchema({ connection, subject, onRegistered }: FirstSchemaProps) {
  const [type, setType] = useState<SchemaType>('AVRO')
  const [edited, setEdited] = useState<Partial<Record<SchemaType, SchemaDraft | null>>>({})
  const use = useSubjectTopic(connection, subject)
  const { data, failure } = useCall(
    'records.inferSchemas',
    use === undefined ? null : { connection, topic: use.topic, part: use.part ?? 'value' },
  )
  const isWaiting = use !== undefined && data === undefined && failure === undefined
  const inferred = inferredText(type, data ?? null)
  const first = { connection, type, schema: inferred ?? texts.draft.examples[type], isFormatted: true }
  const outline = useCall('registry.outline', isWaiting ? null : first)
  return (
    <>
      <SubjectHead connection={connection} subject={subject} facts={words.notThere}>
        <Select label={words.type} value={type} options={types} onChange={setType} />
      </SubjectHead>
      <Loaded state={outline}>
        {({ text }) => (
          <DraftView
            connection={connection}
            subject={subject}
            version={1}
            base={undefined}
            onRegistered={onRegistered}
            draft={edited[type] ?? { type, schema: text, references: [] }}
            onChange={draft => setEdited({ ...edited, [type]: draft })}
          >
            {() => (
              <p className={styles.origin}>
                {inferred === undefined ? words.example : words.inferred(data?.values ?? 0, use?.topic ?? '')}
              </p>
            )}
          </DraftView>
        )}
      </Loaded>
    </>
  )
}

/** Protobuf schemas cannot be inferred, because JSON records don't contain field numbers. */
const inferredText = (type: SchemaType, inferred: InferredSchemas | null): string | undefined =>
  ({ AVRO: inferred?.avro, JSON: inferred?.json, PROTOBUF: undefined })[type]
