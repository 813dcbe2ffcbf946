import { useState } from 'react'
import type { AccessRuleView } from '../../../src-main/contract/views/access.ts'
import type { ClientView, LocalPermissions, RefusalView } from '../../../src-main/contract/views/local-cluster.ts'
import { useTimeZone } from '../../preferences/use-appearance.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { TextField } from '../../widgets/controls/fields.tsx'
import { FailureText, useNow } from '../../widgets/display/states.tsx'
import { toast } from '../../widgets/dialogs/toasts.ts'
import { useAction } from '../../widgets/use-action.ts'
import { formatTime } from '../../widgets/display/time.ts'
import styles from './access.module.css'
import { isLockedOut, summarizeClient } from './client-summary.ts'
import { CommandPreview } from './command-preview.tsx'
import { formatAclCommands, aclKey } from './acl-format.ts'
import { findCompanion, type AclProposal, proposeAcls, listOpenDenials } from './acl-proposals.ts'
import { localTexts } from './local-texts.ts'
import type { AccessCluster } from './use-access.ts'

const words = localTexts.denials

const keyOf = ({ host, operation, principal, resource, resourceType }: RefusalView): string =>
  JSON.stringify([principal, operation, resourceType, resource, host])

const clientKey = ({ clientId, host, refusal, user }: ClientView): string =>
  JSON.stringify([host, clientId, user, refusal?.reason])

const signInsMax = 3

interface DenialsProps {
  readonly cluster: AccessCluster
  readonly acls: readonly AccessRuleView[]
  readonly activity: LocalPermissions
}

/** Shows unresolved authorization denials with the ACLs that would fix them, and clients that failed to authenticate. */
export function Denials({ acls, cluster, activity }: DenialsProps) {
  const [ignored, setIgnored] = useState<ReadonlySet<string>>(new Set())
  const ignore = (key: string) => setIgnored(new Set([...ignored, key]))
  const nowMs = useNow(1_000)
  const [first, ...rest] = listOpenDenials(activity.refused, acls).filter(denial => !ignored.has(keyOf(denial)))
  const lockedOut = activity.clients.filter(
    client => isLockedOut(client, activity.rehearsal, nowMs) && !ignored.has(clientKey(client)),
  )
  const hidden = rest.length + Math.max(0, lockedOut.length - signInsMax)
  if (first === undefined && lockedOut.length === 0) return null
  return (
    <section className={styles.refusals} aria-label={words.label}>
      {first !== undefined && (
        <Denial
          key={keyOf(first)}
          cluster={cluster}
          acls={acls}
          activity={activity}
          denial={first}
          onIgnore={() => ignore(keyOf(first))}
        />
      )}
      {lockedOut
        .toSorted((a, b) => (a.refusal?.firstMs ?? 0) - (b.refusal?.firstMs ?? 0))
        .slice(0, signInsMax)
        .map(client => (
          <div key={clientKey(client)} className={styles.shutOut}>
            <p className="grow">
              <b>{words.rejectedClient(client)}</b> {summarizeClient(client, null, nowMs).text}
            </p>
            <Button tone="quiet" onClick={() => ignore(clientKey(client))}>
              {words.ignore}
            </Button>
          </div>
        ))}
      {hidden > 0 && <p className="muted">{words.more(hidden)}</p>}
    </section>
  )
}

interface DenialProps extends DenialsProps {
  readonly denial: RefusalView
  readonly onIgnore: () => void
}

function Denial({ acls, cluster, denial, onIgnore, activity }: DenialProps) {
  const timeZone = useTimeZone()
  const [typed, setTyped] = useState<string>()
  const companion = findCompanion(denial, activity.refused, acls)
  const offers = proposeAcls(
    denial,
    activity.refused,
    companion && { ...companion, resource: typed?.trim() ?? companion.resource },
  )
  const isMinor = ({ kind }: AclProposal) => kind === 'exact' && offers.length > 1
  const allow = useAction(async (offer: AclProposal) => {
    const existing = new Set(acls.map(aclKey))
    const add = offer.acls.filter(it => !existing.has(aclKey(it)))
    await cluster.change({ add })
    const undo = { label: words.undo, run: () => void cluster.change({ remove: add }) }
    toast({ level: 'info', title: words.allowed, detail: '', action: undo })
  })
  return (
    <div className={styles.refusal}>
      <div>
        <h2>{words.title(denial.principal, denial.operation, denial.resourceType, denial.resource)}</h2>
        <p className="muted">
          {words.detail(
            denial.count,
            formatTime(denial.firstMs, timeZone, 'time').slice(0, 8),
            words.client(denial.clientId, denial.host),
          )}{' '}
          {offers.length > 1 && words.describeHint}
        </p>
        <div className={styles.buttons}>
          {offers.map(offer => (
            <Button
              key={offer.kind}
              tone={isMinor(offer) ? 'quiet' : 'primary'}
              disabled={allow.isRunning}
              disabledReason={cluster.readOnly ?? (denial.isDenied ? words.blockedByDenyAcl : undefined)}
              onClick={() => void allow.run(offer)}
            >
              {isMinor(offer) ? words.onlyDescribe : words.allowButtons[offer.kind]}
            </Button>
          ))}
          <Button tone="quiet" onClick={onIgnore}>
            {words.ignore}
          </Button>
          {allow.failure !== undefined && <FailureText failure={allow.failure} />}
        </div>
        {companion !== undefined && !denial.isDenied && (
          <div className={styles.companion}>
            <TextField
              label={words.relatedResources[companion.resourceType]}
              {...(companion.resource === '*' ? { hint: words.unknownResourceHint(companion.resourceType) } : {})}
              value={typed ?? companion.resource}
              onChange={setTyped}
              mono
            />
          </div>
        )}
      </div>
      <div className={styles.proposal}>
        {denial.isDenied ? (
          <b>{words.blockedByDenyAcl}</b>
        ) : (
          <Proposals offers={offers.filter(it => !isMinor(it))} server={cluster.server} />
        )}
      </div>
    </div>
  )
}

const Proposals = ({ offers, server }: { readonly offers: readonly AclProposal[]; readonly server: string }) => (
  <>
    {offers.map(({ acls, kind }) => (
      <CommandPreview
        key={kind}
        title={words.previewTitle(words.allowButtons[kind])}
        commands={[formatAclCommands(acls, server)]}
      />
    ))}
    <p className="muted">{words.nothingElse}</p>
  </>
)
