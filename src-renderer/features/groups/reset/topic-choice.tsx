import { useMemo, useState } from 'react'
import { useCall } from '../../../bridge/use-call.ts'
import { Checkbox, TextField } from '../../../widgets/fields.tsx'
import { FailureText } from '../../../widgets/states.tsx'
import { topicsShown } from './reset-form.ts'
import { texts } from './texts.ts'
import styles from './reset.module.css'

const words = texts.reset

interface TopicChoiceProps {
  readonly connection: string
  /** The topics with committed offsets. */
  readonly own: readonly string[]
  readonly chosen: ReadonlySet<string>
  readonly onChoose: (topic: string, isIn: boolean) => void
}

/** Chooses among all topics of the cluster, those of the group first. */
export function TopicPicker({ connection, own, chosen, onChoose }: TopicChoiceProps) {
  const [text, setText] = useState('')
  const { data, failure } = useCall('topics.list', { connection })
  const all = useMemo(() => data?.topics.map(topic => topic.name) ?? [], [data])
  const { shown, hiddenCount } = topicsShown(all, own, chosen, text)
  return (
    <div className={styles.list} role="group" aria-label={words.topics}>
      <div className={styles.find}>
        <TextField label={words.findTopic} hideLabel placeholder={words.findTopic} value={text} onChange={setText} />
        {failure !== undefined && <FailureText failure={failure} />}
      </div>
      {shown.map(topic => (
        <Checkbox
          key={topic}
          label={<span className="mono">{topic}</span>}
          checked={chosen.has(topic)}
          onChange={isIn => onChoose(topic, isIn)}
        />
      ))}
      {hiddenCount > 0 && <span className="muted">{words.moreTopics(hiddenCount)}</span>}
      {shown.length === 0 && data !== undefined && <span className="muted">{words.noTopic}</span>}
    </div>
  )
}
