// A compact table of one principal's ACLs. The operations on a resource share a row, such as "Topic orders: Read, Describe".
import type { AccessRuleView } from '../../../src-main/contract/views/access.ts'
import { classes } from '../../widgets/classes.ts'
import styles from './access.module.css'
import { aclKey, formatResourceName, groupAcls } from './acls/acl-format.ts'
import { localTexts } from './local-texts.ts'
import { texts } from './texts.ts'

const learnTexts = localTexts.learn

interface TableProps {
  readonly label: string
  readonly acls: readonly AccessRuleView[]
}

export function PermissionTable({ acls, label }: TableProps) {
  // The types are in reverse alphabetical order, which puts topics before groups.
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
