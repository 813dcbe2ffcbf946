import { useMemo, useState } from 'react'
import type { AccessRuleView } from '../../../src-main/contract/views/access.ts'
import { Dialog } from '../../widgets/dialog.tsx'
import { TextField } from '../../widgets/fields.tsx'
import styles from './access.module.css'
import { ruleKey } from './rule-text.ts'
import { texts } from './texts.ts'
import { inShort, resourceName, type UserRules, userRules } from './user-rules.ts'

const words = texts.user
const rowsMax = 100

interface UserProps {
  readonly principal: string
  readonly isSuperUser: boolean
  readonly rules: readonly AccessRuleView[]
  readonly topics: readonly string[]
  readonly onClose: () => void
}

/** What one user may do with each resource, and which rules decide it. */
export function UserDialog({ isSuperUser, onClose, principal, rules, topics }: UserProps) {
  const [search, setSearch] = useState('')
  const own = useMemo(() => userRules(rules, principal), [rules, principal])
  const answers = useMemo(() => answersOf(own, topics, search.trim()), [own, topics, search])
  return (
    <Dialog
      title={words.title(principal)}
      isOpen
      onClose={onClose}
      widthPx={820}
      note={answers.length > rowsMax ? words.more(answers.length - rowsMax) : undefined}
    >
      {isSuperUser ? (
        <p>{words.superUser}</p>
      ) : (
        <>
          <TextField label={words.search} hint={words.searchHint} type="search" value={search} onChange={setSearch} mono />
          {answers.length === 0 ? <p>{words.nothing}</p> : <Answers answers={answers.slice(0, rowsMax)} />}
        </>
      )}
    </Dialog>
  )
}

/** The resources that exist or that rules name. A name that was typed gets an answer also if there is nothing of that name yet. */
function answersOf(own: UserRules, topics: readonly string[], search: string) {
  const named = own.all.map(rule => ({ type: rule.resourceType, title: resourceName(rule), name: rule.resource }))
  const typed = search === '' ? [] : ['TOPIC', 'GROUP'].map(type => ({ type, title: search, name: search }))
  const all = [...topics.map(name => ({ type: 'TOPIC', title: name, name })), ...named, ...typed]
  return (
    [...new Map(all.filter(({ title }) => title.includes(search)).map(it => [`${it.type} ${it.title}`, it])).values()]
      // A prefix stands for the names that no exact rule is about.
      .map(it => ({ ...it, ...own.verdict(it.type, it.title === it.name ? it.name : `${it.name}\0`) }))
      .filter(({ rules }) => search !== '' || rules.length > 0)
  )
}

const Answers = ({ answers }: { readonly answers: ReturnType<typeof answersOf> }) => (
  <table className={styles.table} aria-label={words.table}>
    <thead>
      <tr>
        {[words.resource, words.may, words.because].map(title => (
          <th key={title} scope="col">
            {title}
          </th>
        ))}
      </tr>
    </thead>
    <tbody>
      {answers.map(({ allowed, rules, title, type }) => (
        <tr key={`${type} ${title}`}>
          <th scope="row">
            <code>{title}</code>
            <div>{texts.resource(type)}</div>
          </th>
          <td>{(inShort(allowed, type)[0] === 'ALL' ? ['ALL'] : allowed).map(texts.operation).join(', ') || words.none}</td>
          <td className="muted">
            {rules.length === 0 && words.noRule}
            {rules.map(rule => (
              <div key={ruleKey(rule)}>{words.rule(rule, resourceName(rule))}</div>
            ))}
          </td>
        </tr>
      ))}
    </tbody>
  </table>
)
