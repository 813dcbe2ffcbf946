import { bridge, failureOf } from '../../bridge/bridge.ts'
import { useReadOnlyReason } from '../../common/cluster/connections.ts'
import { Select } from '../../widgets/controls/select.tsx'
import { toast } from '../../widgets/dialogs/toasts.ts'
import { formatCompatibility, texts } from './texts.ts'

const words = texts.level
const levels = Object.keys(texts.levels) as readonly (keyof typeof texts.levels)[]

interface LevelSelectProps {
  readonly connection: string
  /** Null selects the registry's default level. */
  readonly subject: string | null
  readonly level: string | null
  /** The registry's default level, which applies to subjects without their own. */
  readonly inherited: string | null
  readonly onChanged: () => void
}

const same = 'same'

/** Selects the compatibility level, which determines the schema changes that are allowed from now on. */
export function LevelSelect({ connection, subject, level, inherited, onChanged }: LevelSelectProps) {
  const readOnly = useReadOnlyReason(connection)
  const own = levels.map(value => ({ value, label: formatCompatibility(value), hint: words.hints[value] }))
  const isKnown = level === null || own.some(({ value }) => value === level)
  const options = [
    ...(subject === null ? [] : [{ value: same, label: words.same(inherited === null ? '' : formatCompatibility(inherited)) }]),
    ...(isKnown || level === null ? [] : [{ value: level, label: level }]),
    ...own,
  ]
  const change = async (next: string) => {
    try {
      await bridge.call('registry.setLevel', { connection, subject, level: next === same ? null : next })
      toast({ level: 'info', title: words.changed, detail: subject ?? words.allSubjects })
      onChanged()
    } catch (error) {
      const { message, hint } = failureOf(error)
      toast({ level: 'error', title: words.notChanged, detail: [message, hint].filter(Boolean).join('. ') })
    }
  }
  return (
    <Select
      label={readOnly ?? (subject === null ? words.ofAll : words.ofSubject)}
      value={level ?? same}
      options={options}
      onChange={next => void change(next)}
      disabled={readOnly !== undefined}
    />
  )
}
