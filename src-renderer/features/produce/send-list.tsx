import { openPage } from '../../navigation/tabs.ts'
import { useTimeZone } from '../../preferences/use-appearance.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { Section } from '../../widgets/layout/layout.tsx'
import { PartitionBadge, Status } from '../../widgets/display/marks.tsx'
import { FailureText } from '../../widgets/display/states.tsx'
import { formatTime } from '../../widgets/display/time.ts'
import type { PartField } from './fields/part-field.ts'
import type { ProduceForm } from './produce-form.ts'
import { texts } from './texts.ts'
import styles from './produce.module.css'
import { bridge, failureOf } from '../../bridge/bridge.ts'
import type { InputOf } from '../../../src-main/contract/contract.ts'
import type { Failure } from '../../../src-main/contract/failure.ts'
import type { Produced } from '../../../src-main/contract/views/records.ts'
import { formatCount } from '../../../src-main/shared/text/numbers.ts'
import { memoryField, useTabState } from '../../tab-state/tab-state.ts'
import { toInspectorRoute } from '../../navigation/record-route.ts'

const words = texts.sent

export interface SendListProps {
  readonly connection: string
  readonly topic: string
  readonly sends: readonly Send[]
  /** Fills the form with a sent record again. */
  readonly onReuse: (form: ProduceForm) => void
}

/** Lists the latest records that the user has sent from the Produce form, each with its offset or error. */
export function SendList({ connection, topic, sends, onReuse }: SendListProps) {
  const count = (state: Send['state']) => sends.filter(it => it.state === state).length
  return (
    <div className={styles.leading}>
      <Section
        title={words.title}
        aside={sends.length > 0 && <span className="muted">{words.count(count('sent'), count('failed'))}</span>}
      >
        {sends.length === 0 ? (
          <p className="muted">{words.none}</p>
        ) : (
          <ul className={styles.sends} aria-label={words.title}>
            {sends.map(send => (
              <SendLine key={send.id} connection={connection} topic={topic} send={send} onReuse={onReuse} />
            ))}
          </ul>
        )}
      </Section>
    </div>
  )
}

type SendLineProps = Omit<SendListProps, 'sends'> & { readonly send: Send }

function SendLine({ connection, topic, send, onReuse }: SendLineProps) {
  const timeZone = useTimeZone()
  const { ack, failure, form } = send
  // With acks=0, the broker does not respond, and the offset is -1.
  const hasOffset = ack !== undefined && ack.offset >= 0
  return (
    <li className={styles.send}>
      <div className={styles.sendHead}>
        {send.state === 'sending' && <Status tone="info">{words.sending}</Status>}
        {failure !== undefined && <Status tone="bad">{words.failed}</Status>}
        {ack !== undefined && (
          <>
            <span aria-hidden>
              <PartitionBadge partition={ack.partition} />
            </span>
            <span className="mono">{ackText(ack)}</span>
          </>
        )}
      </div>
      {failure !== undefined && <FailureText failure={failure} />}
      <div className="mono muted cut">
        {formatPreview(form.key)} → {formatPreview(form.value)}
      </div>
      <div className={styles.sendFoot}>
        <span className="muted">{formatTime(send.sentAtMs, timeZone, 'time')}</span>
        <span className="grow" />
        {hasOffset && (
          <Button tone="quiet" onClick={() => openPage(toInspectorRoute(connection, { ...ack, topic }))}>
            {words.show}
          </Button>
        )}
        <Button tone="quiet" onClick={() => onReuse(form)}>
          {words.again}
        </Button>
      </div>
    </li>
  )
}

/** Formats the start of a key or value as one line. */
const formatPreview = ({ text, isNull }: PartField): string => (isNull ? 'null' : text.slice(0, 120).replace(/\s+/g, ' '))

/** Only this many sends are listed. The oldest are dropped. */
const sendsMax = 50

const sendsField = memoryField<readonly Send[]>('produce.sends', [])

/** One attempt to produce a record. */
interface Send {
  readonly id: number
  readonly sentAtMs: number
  /** The form as it was sent, to use it again. */
  readonly form: ProduceForm
  readonly state: 'sending' | 'sent' | 'failed'
  readonly ack: Produced | undefined
  readonly failure: Failure | undefined
}

interface Sends {
  readonly sends: readonly Send[]
  readonly send: (input: InputOf<'records.produce'>, form: ProduceForm) => Promise<void>
}

/** The records sent from this page, newest first. */
export function useSends(onSent: (form: ProduceForm, ack: Produced) => void): Sends {
  const [sends, setSends] = useTabState(sendsField)
  const send = async (input: InputOf<'records.produce'>, form: ProduceForm) => {
    const id = nextId()
    const newSend: Send = { id, sentAtMs: Date.now(), form, state: 'sending', ack: undefined, failure: undefined }
    setSends(previous => [newSend, ...previous].slice(0, sendsMax))
    const finish = (change: Partial<Send>) => setSends(previous => previous.map(it => (it.id === id ? { ...it, ...change } : it)))
    try {
      const ack = await bridge.call('records.produce', input)
      finish({ state: 'sent', ack })
      onSent(form, ack)
    } catch (error) {
      finish({ state: 'failed', failure: failureOf(error) })
    }
  }
  return { sends, send }
}

let lastId = 0
const nextId = () => (lastId += 1)

/** For example `partition 2 · offset 41 · 3.2 ms`. With acks=0 the offset is unknown. */
export function ackText({ partition, offset, latencyMs }: Produced): string {
  const offsetText = offset < 0 ? texts.sent.notAcknowledged : texts.sent.offset(offset)
  return `${texts.sent.partition(partition)} · ${offsetText} · ${latencyText(latencyMs)}`
}

export const latencyText = (ms: number): string => `${ms < 100 ? ms.toFixed(1) : formatCount(ms)} ms`
