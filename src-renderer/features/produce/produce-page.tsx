import { useState, type Dispatch, type SetStateAction } from 'react'
import { useReadOnlyReason } from '../../common/connections.ts'
import { openPage } from '../../navigation/tabs.ts'
import { useTimeZone } from '../../preferences/use-appearance.ts'
import { Button, IconButton } from '../../widgets/button.tsx'
import { useScreenKeys } from '../../widgets/keys.ts'
import { Bar, Grow, Page, Title } from '../../widgets/layout.tsx'
import { Chip } from '../../widgets/marks.tsx'
import { Banner } from '../../widgets/states.tsx'
import { SubTabs } from '../../widgets/tabs.tsx'
import { DeliveryFields } from './delivery-fields.tsx'
import { ManyPanel } from './many-panel.tsx'
import { KeyInput, ValueInput } from './part-input.tsx'
import {
  emptyForm,
  problemsOf,
  produceInput,
  type ProduceForm,
  changedHeader,
  withHeader,
  withText,
  withoutHeader,
  type Encoding,
  type HeaderField,
} from './produce-form.ts'
import { SendList } from './send-list.tsx'
import { useSends } from './use-sends.ts'
import { texts } from './texts.ts'
import styles from './produce.module.css'
import { Plus, X } from 'lucide-react'
import { Checkbox, TextArea } from '../../widgets/fields.tsx'
import { Select } from '../../widgets/select.tsx'
import { encodingOptions } from './encodings.ts'
import { preventLineBreak } from './prevent-line-break.ts'
import { useProduceForm } from './use-produce-form.ts'
import { valueWarning } from './value-warning.ts'
import { useCall } from '../../bridge/use-call.ts'

type Mode = 'one' | 'many'

/** How many of the newest records say what is usual in a topic. */
const usualRecords = 1_000

/** Produces a single record, or many from a template. */
export function ProducePage({ connection, topic }: { readonly connection: string; readonly topic: string }) {
  const [form, setForm] = useProduceForm(connection, topic)
  const [mode, setMode] = useState<Mode>('one')
  const readOnlyReason = useReadOnlyReason(connection)
  const timeZone = useTimeZone()
  const { sends, send } = useSends()
  const problems = mode === 'one' ? problemsOf(form, timeZone) : {}
  const reason = readOnlyReason ?? Object.values(problems)[0]
  const usual = useCall('records.usualTypes', { connection, topic, records: usualRecords }).data
  const warning = mode === 'one' ? valueWarning(form.value, usual) : undefined
  const submit = () => {
    if (mode === 'one' && reason === undefined) void send(produceInput(connection, topic, form, timeZone), form)
  }
  useScreenKeys([{ key: 'Enter', mod: true, label: texts.sendKey, run: submit, inFields: true }])
  return (
    <Page label={texts.page(topic)}>
      <Bar>
        <Title>{topic}</Title>
        <Chip>{texts.produce}</Chip>
        <SubTabs
          label={texts.mode}
          value={mode}
          onChange={setMode}
          tabs={[
            { value: 'one', label: texts.one },
            { value: 'many', label: texts.many },
          ]}
        />
        <Grow />
        <Button tone="quiet" onClick={() => setForm(emptyForm)}>
          {texts.clear}
        </Button>
        <Button onClick={() => openPage({ kind: 'topic', connection, topic, view: 'messages' })}>{texts.messages}</Button>
        {mode === 'one' && (
          <Button tone="primary" disabledReason={reason} title="Ctrl+Enter" onClick={submit}>
            {texts.send}
          </Button>
        )}
      </Bar>
      {readOnlyReason !== undefined && <Banner tone="warn">{readOnlyReason}</Banner>}
      <div className={styles.body}>
        <RecordFields {...{ connection, topic, warning }} form={form} onChange={setForm} problems={problems} onSubmit={submit} />
        <div className={styles.beside}>
          <DeliveryFields
            {...{ connection, topic, form }}
            onChange={setForm}
            hasTimestamp={mode === 'one'}
            problem={problems.timestamp}
          />
          {mode === 'one' && <SendList {...{ connection, topic, sends }} onTake={setForm} />}
          {mode === 'many' && <ManyPanel {...{ connection, topic, form, readOnlyReason }} />}
        </div>
      </div>
    </Page>
  )
}

interface RecordFieldsProps {
  readonly connection: string
  readonly topic: string
  readonly form: ProduceForm
  /** Takes a function, because samples for key and value can arrive at the same time. */
  readonly onChange: Dispatch<SetStateAction<ProduceForm>>
  readonly problems: ReturnType<typeof problemsOf>
  readonly warning: string | undefined
  readonly onSubmit: () => void
}

function RecordFields({ connection, topic, form, onChange, problems, warning, onSubmit }: RecordFieldsProps) {
  return (
    <div className={styles.record}>
      <KeyInput
        {...{ connection, topic }}
        label={texts.record.key}
        nullLabel={texts.record.nullKey}
        part={form.key}
        onChange={key => onChange(before => ({ ...before, key }))}
        problem={problems.key}
        onSubmit={onSubmit}
      />
      <ValueInput
        {...{ connection, topic }}
        label={texts.record.value}
        nullLabel={texts.record.tombstone}
        part={form.value}
        onChange={value => onChange(before => ({ ...before, value }))}
        problem={problems.value}
        warning={warning}
        onSubmit={onSubmit}
      />
      <HeaderFields form={form} onChange={onChange} />
    </div>
  )
}

const words = texts.headers

interface HeaderFieldsProps {
  readonly form: ProduceForm
  readonly onChange: (form: ProduceForm) => void
}

/** The headers in their order. As in Kafka, several can have the same name. */
function HeaderFields({ form, onChange }: HeaderFieldsProps) {
  return (
    <div className={styles.part} role="group" aria-label={words.group}>
      <div className={styles.partHead}>
        <span className={styles.partTitle} aria-hidden>
          {words.title} <span className="faint">{form.headers.length}</span>
        </span>
        <span className="grow" />
        <Button tone="quiet" onClick={() => onChange(withHeader(form))}>
          <Plus aria-hidden /> {words.add}
        </Button>
      </div>
      <div className={styles.headers}>
        {form.headers.map((header, index) => (
          <HeaderLine
            key={header.id}
            number={index + 1}
            header={header}
            onChange={changed => onChange(changedHeader(form, changed))}
            onRemove={() => onChange(withoutHeader(form, header.id))}
          />
        ))}
      </div>
    </div>
  )
}

interface HeaderLineProps {
  readonly number: number
  readonly header: HeaderField
  readonly onChange: (header: HeaderField) => void
  readonly onRemove: () => void
}

const headerEncodings = encodingOptions.filter(option => option.value !== 'schema' && option.value !== 'registry')

function HeaderLine({ number, header, onChange, onRemove }: HeaderLineProps) {
  const { value } = header
  return (
    <div className={styles.header} role="group" aria-label={words.one(number)}>
      <TextArea
        label={words.name(number)}
        hideLabel
        rows={1}
        placeholder={words.namePlaceholder}
        onKeyDown={preventLineBreak}
        value={header.name}
        onChange={name => onChange({ ...header, name })}
      />
      <TextArea
        label={words.value(number)}
        hideLabel
        rows={1}
        placeholder={value.isNull ? 'null' : words.valuePlaceholder}
        onKeyDown={preventLineBreak}
        value={value.text}
        onChange={text => onChange({ ...header, value: withText(value, text) })}
      />
      <Select<Encoding>
        label={words.encoding(number)}
        value={value.encoding}
        options={headerEncodings}
        onChange={encoding => onChange({ ...header, value: { ...value, encoding } })}
      />
      <Checkbox
        label={words.null}
        checked={value.isNull}
        onChange={isNull => onChange({ ...header, value: { ...value, isNull } })}
      />
      <IconButton label={words.remove(number)} onClick={onRemove}>
        <X aria-hidden />
      </IconButton>
    </div>
  )
}
