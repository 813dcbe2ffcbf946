import { useState } from 'react'
import { Copy } from 'lucide-react'
import type { ConnectorDetail } from '../../../src-main/contract/views/connect.ts'
import { Headline } from '../../diagnosis/headline.tsx'
import type { Sentence } from '../../diagnosis/sentence.ts'
import { PageLink } from '../../navigation/page-link.tsx'
import { Button, IconButton } from '../../widgets/button.tsx'
import { copyText } from '../../widgets/clipboard.ts'
import { CodeBlock } from '../../widgets/code-block.tsx'
import { formatCount } from '../../widgets/format.ts'
import type { ConnectorActions } from './connector-actions.tsx'
import { skipSettings } from './connector-config.ts'
import type { Config } from './connector-config.ts'
import { causesOf, isAboutRecord } from './connector-state.ts'
import type { KafkaSide } from './use-kafka-side.ts'
import { useStuckRecord } from './use-stuck-record.ts'
import styles from './connect.module.css'
import { texts } from './texts.ts'

const words = texts.trouble

type Trace = ConnectorDetail['traces'][number]

interface SituationProps {
  readonly connection: string
  readonly sentence: Sentence
  /** The connector that the sentence is about, and the failure to explain. */
  readonly detail: ConnectorDetail | undefined
  readonly trace: Trace | undefined
  readonly kafka: KafkaSide
  readonly actions: ConnectorActions
}

/** The sentence. After a failure also the record, what the worker says, and the ways on. */
export function Situation({ connection, sentence, detail, trace, kafka, actions }: SituationProps) {
  if (detail === undefined || trace === undefined)
    return (
      <div className={styles.situation}>
        <Headline {...sentence} />
      </div>
    )
  const { name: connector } = detail
  const preset = isAboutRecord(trace.trace) ? skipSettings(connector, detail.config, kafka.brokers) : undefined
  return (
    <section className={styles.situation} aria-label={words.label}>
      <div className={styles.lead}>
        <Headline {...sentence} />
        <div className={styles.row}>
          <Button disabledReason={actions.readOnly} onClick={() => actions.control(connector, 'restart-failed')}>
            {texts.actions['restart-failed']}
          </Button>
          {preset !== undefined && (
            <Button
              tone="primary"
              disabledReason={actions.readOnly}
              onClick={() => actions.ask({ kind: 'edit', connector, preset })}
            >
              {words.skip}
            </Button>
          )}
        </div>
      </div>
      <div className={styles.columns}>
        <div className={styles.evidence}>
          {kafka.isSame === true && <StuckRecord key={connector} {...{ connection, detail }} trace={trace.trace} />}
          <StackTrace {...trace} />
        </div>
        {preset !== undefined && <WaysOn {...{ connection, connector, preset }} />}
      </div>
    </section>
  )
}

function StuckRecord(props: { readonly connection: string; readonly detail: ConnectorDetail; readonly trace: string }) {
  const { connection, detail, trace } = props
  const record = useStuckRecord(connection, detail, trace)
  if (record === undefined) return null
  const { topic, partition, offset } = record
  return (
    <div className={styles.record}>
      <div className={styles.row}>
        <code>{`${topic}-${partition} @ ${formatCount(offset)}`}</code>
        <span className="muted grow">{words.notJson}</span>
        <span className="accent">
          <PageLink route={{ kind: 'topic', connection, topic, view: 'messages', at: { kind: 'record', partition, offset } }}>
            {words.openRecord}
          </PageLink>
        </span>
      </div>
      <code className="cut">{record.value?.text}</code>
    </div>
  )
}

function StackTrace({ task, trace }: Trace) {
  const [isWhole, setWhole] = useState(false)
  const causes = causesOf(trace)
  return (
    <div>
      <div className={styles.row}>
        <h3 className="grow">{words.said}</h3>
        <Button tone="quiet" onClick={() => setWhole(!isWhole)}>
          {isWhole ? words.causesOnly : words.allLines(trace.trimEnd().split('\n').length)}
        </Button>
        <IconButton label={words.copy} onClick={() => void copyText(trace)}>
          <Copy aria-hidden />
        </IconButton>
      </div>
      {/* oxlint-disable-next-line jsx-a11y/no-noninteractive-tabindex -- it scrolls, so the keyboard must reach it */}
      <pre className={styles.trace} tabIndex={0} role="group" aria-label={words.saidAbout(task)}>
        {isWhole ? trace : causes.slice(0, -1).map(line => `${line}\n`)}
        {!isWhole && <strong>{causes.at(-1)}</strong>}
      </pre>
    </div>
  )
}

function WaysOn({
  connection,
  connector,
  preset,
}: {
  readonly connection: string
  readonly connector: string
  readonly preset: Config
}) {
  const lines = Object.entries(preset).map(([name, value]) => `${name}=${value}`)
  return (
    <div className={styles.ways}>
      <h3>{words.skipTitle}</h3>
      <p className="muted">{words.skipDetail}</p>
      <CodeBlock label={words.skipSettings} language="properties" code={lines.slice(0, 2).join('\n')} />
      <h3>{words.moveTitle}</h3>
      <p className="muted">
        {words.moveDetail}{' '}
        <span className="accent">
          <PageLink route={{ kind: 'connector', connection, connector, view: 'offsets' }}>{words.offsets}</PageLink>
        </span>
      </p>
    </div>
  )
}
