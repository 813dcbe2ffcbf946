// Learning mode finds the ACLs that an application needs. While its user is in that mode, the local cluster allows it everything and
// records the permissions that it uses. Afterwards, they can replace the user's ACLs, or be exported.
import { useState } from 'react'
import type { AccessRuleView, AccessUser } from '../../../src-main/contract/views/access.ts'
import type { LocalPermissions } from '../../../src-main/contract/views/local-cluster.ts'
import { bridge } from '../../bridge/bridge.ts'
import { Headline } from '../../common/monitoring/headline.tsx'
import { usePageAction } from '../../navigation/page-actions.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { Dialog } from '../../widgets/dialogs/dialog.tsx'
import { Select } from '../../widgets/controls/select.tsx'
import { FailureText } from '../../widgets/display/states.tsx'
import { useAction } from '../../widgets/use-action.ts'
import styles from './access.module.css'
import {
  createAllowAcl,
  formatAclCommands,
  aclKey,
  formatAclsAsYaml,
  groupAcls,
  formatKafkaUser,
  formatResourceName,
} from './acl-format.ts'
import { localTexts } from './local-texts.ts'
import type { AccessCluster } from './use-access.ts'
import { classes } from '../../widgets/classes.ts'
import { copyText } from '../../widgets/input/clipboard.ts'
import { CodeBlock } from '../../widgets/display/code-block.tsx'
import { SubTabs } from '../../widgets/controls/tabs.tsx'
import { toast } from '../../widgets/dialogs/toasts.ts'
import { texts } from './texts.ts'

const learnTexts = localTexts.learn

interface TableProps {
  readonly label: string
  readonly acls: readonly AccessRuleView[]
}

/** Lists ACLs with one row per resource. */
function PermissionTable({ acls, label }: TableProps) {
  const rows = groupAcls(acls).toSorted(
    (a, b) => b.resourceType.localeCompare(a.resourceType) || a.resource.localeCompare(b.resource),
  )
  return (
    <table className={classes(styles.table, styles.compact)} aria-label={label}>
      <thead>
        <tr>
          {[learnTexts.kind, learnTexts.name, learnTexts.operations].map(title => (
            <th key={title} scope="col">
              {title}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {rows.map(({ operations, ...rest }) => {
          // A row covers several operations, so the ACL that identifies it has none.
          const acl = { ...rest, operation: '' }
          const isDenied = acl.permission === 'DENY'
          return (
            <tr key={aclKey(acl)}>
              <td className="muted">{texts.resource(acl.resourceType)}</td>
              <td>
                <code>{formatResourceName(acl)}</code> {acl.host !== '*' && learnTexts.from(acl.host)}
              </td>
              <td>
                <div className={styles.grants}>
                  {operations.map(texts.operation).map(name => (
                    <span key={name} className={classes(styles.grant, isDenied && styles.denied)}>
                      {isDenied ? texts.matrix.deny(name) : name}
                    </span>
                  ))}
                </div>
              </td>
            </tr>
          )
        })}
      </tbody>
    </table>
  )
}

interface LearnedAcls {
  readonly principal: string
  readonly acls: readonly AccessRuleView[]
  /** False if the brokers reached their limit of recorded permissions. */
  readonly isComplete: boolean
}

interface LearnedProps {
  readonly cluster: AccessCluster
  readonly learned: LearnedAcls
  /** The cluster's current ACLs. */
  readonly acls: readonly AccessRuleView[]
  readonly onClose: () => void
}

/** Shows the minimal set of ACLs that an application needs, and offers to copy or apply it. */
function LearnedDialog({ cluster, learned, onClose, acls }: LearnedProps) {
  const { principal } = learned
  const neededKeys = new Set(learned.acls.map(aclKey))
  const obsoleteAcls = acls.filter(acl => acl.principal === principal && !neededKeys.has(aclKey(acl)))
  const replaceAcls = useAction(async () => {
    await cluster.change({ add: learned.acls, remove: obsoleteAcls })
    toast({ level: 'info', title: learnTexts.replaced, detail: '' })
    onClose()
  })
  const isEmpty = learned.acls.length === 0
  return (
    <Dialog
      title={learnTexts.result(principal)}
      isOpen
      onClose={onClose}
      widthPx={820}
      note={replaceAcls.failure !== undefined && <FailureText failure={replaceAcls.failure} />}
      actions={
        !isEmpty && (
          <Button
            tone="primary"
            disabled={replaceAcls.isRunning}
            disabledReason={cluster.readOnly}
            onClick={() => void replaceAcls.run()}
          >
            {learnTexts.replace}
          </Button>
        )
      }
    >
      {isEmpty ? (
        <p>{learnTexts.nothing}</p>
      ) : (
        <>
          {!learned.isComplete && <p className="warn">{learnTexts.incomplete}</p>}
          <div className={styles.pair}>
            <div>
              <b>{learnTexts.needs(learned.acls.length)}</b>
              <PermissionTable label={learnTexts.needed} acls={learned.acls} />
            </div>
            <div>
              <b>{learnTexts.deletes(obsoleteAcls.length)}</b>
              {obsoleteAcls.length > 0 && <PermissionTable label={learnTexts.deleted} acls={obsoleteAcls} />}
            </div>
          </div>
          <AclExport learned={learned} server={cluster.server} />
        </>
      )}
    </Dialog>
  )
}

const formats = ['commands', 'strimzi', 'yaml'] as const

/** Exports the ACLs for use on another cluster. */
function AclExport({ learned: { acls, principal }, server }: { readonly learned: LearnedAcls; readonly server: string }) {
  const [format, setFormat] = useState<(typeof formats)[number]>('commands')
  const text = {
    commands: () => formatAclCommands(acls, server),
    strimzi: () => formatKafkaUser(principal, acls),
    yaml: () => formatAclsAsYaml(acls),
  }[format]()
  return (
    <div className={styles.code}>
      <div className={styles.buttons}>
        <SubTabs
          label={learnTexts.formats}
          tabs={formats.map(value => ({ value, label: learnTexts[value] }))}
          value={format}
          onChange={setFormat}
        />
        <span className="grow" />
        <Button onClick={() => void copyText(text, learnTexts.copied)}>{learnTexts.copy}</Button>
      </div>
      <CodeBlock label={learnTexts[format]} code={text} language={format === 'commands' ? 'shell' : 'yaml'} />
    </div>
  )
}

interface LearningProps {
  readonly cluster: AccessCluster
  readonly permissions: LocalPermissions
  readonly reload: () => Promise<void>
  readonly acls: readonly AccessRuleView[]
}

const listNeededAcls = (principal: string, { smallest: minimalPermissions }: LocalPermissions): readonly AccessRuleView[] =>
  minimalPermissions.filter(it => it.principal === principal).map(createAllowAcl)

/** Shows the permissions that each user in learning mode has needed so far, and the resulting ACLs once learning ends. */
export function LearningStatus({ cluster, permissions, reload, acls }: LearningProps) {
  const [learned, setLearned] = useState<LearnedAcls | null>(null)
  const finish = useAction(async (principal: string) => {
    // The call sets who is in learning mode, so leaving this principal out ends it.
    const finalPermissions = await bridge.call('local.learnPermissions', {
      principals: permissions.learning.filter(it => it !== principal),
    })
    setLearned({ principal, isComplete: finalPermissions.isComplete, acls: listNeededAcls(principal, finalPermissions) })
    await reload()
  })
  return (
    <>
      {permissions.learning.map(principal => {
        const needed = listNeededAcls(principal, permissions)
        return (
          <section key={principal} className={styles.learning} aria-label={learnTexts.result(principal)}>
            <header>
              <Headline tone="info" main={learnTexts.running(principal)} rest={learnTexts.progress(needed.length)} />
              <Button tone="primary" disabled={finish.isRunning} onClick={() => void finish.run(principal)}>
                {learnTexts.finish}
              </Button>
            </header>
            {finish.failure !== undefined && <FailureText failure={finish.failure} />}
            <PermissionTable label={learnTexts.needed} acls={needed} />
          </section>
        )
      })}
      {learned !== null && <LearnedDialog cluster={cluster} learned={learned} acls={acls} onClose={() => setLearned(null)} />}
    </>
  )
}

/** Offers to start learning mode for a user. */
export function LearningPrompt({
  connection,
  learning,
  onStarted,
  users,
}: Omit<ChooseProps, 'onClose'> & { readonly connection: string }) {
  const [isChoosing, setChoosing] = useState(false)
  usePageAction({ kind: 'access', connection }, 'learn', () => setChoosing(true))
  return (
    <section className={styles.learn} aria-label={learnTexts.title}>
      <b>{learnTexts.question}</b>
      <span className="muted">{learnTexts.hint}</span>
      <Button disabled={users.length === 0} onClick={() => setChoosing(true)}>
        {learnTexts.start}
      </Button>
      {isChoosing && <ChooseUser learning={learning} users={users} onClose={() => setChoosing(false)} onStarted={onStarted} />}
    </section>
  )
}

interface ChooseProps {
  readonly users: readonly AccessUser[]
  /** Principals that are already in learning mode and stay in it. */
  readonly learning: readonly string[]
  readonly onClose: () => void
  readonly onStarted: () => Promise<void>
}

function ChooseUser({ learning, onClose, onStarted, users }: ChooseProps) {
  const names = users.map(({ name }) => name)
  const [user, setUser] = useState(names.find(name => name !== 'admin') ?? names[0] ?? '')
  const start = useAction(async () => {
    await bridge.call('local.learnPermissions', { principals: [...new Set([...learning, `User:${user}`])] })
    await onStarted()
    onClose()
  })
  return (
    <Dialog
      title={learnTexts.title}
      isOpen
      onClose={onClose}
      onSubmit={() => void start.run()}
      note={start.failure !== undefined && <FailureText failure={start.failure} />}
      actions={
        <Button tone="primary" submits disabled={start.isRunning}>
          {learnTexts.begin}
        </Button>
      }
    >
      <p className="muted">{learnTexts.hint}</p>
      <Select
        label={learnTexts.user}
        value={user}
        options={names.map(name => ({ value: name, label: name }))}
        onChange={setUser}
      />
    </Dialog>
  )
}
