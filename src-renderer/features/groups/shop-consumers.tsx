import { useState } from 'react'
import { bridge, failureOf } from '../../bridge/bridge.ts'
import { useLatest } from '../../bridge/use-stream.ts'
import type { Failure } from '../../../src-main/contract/failure.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { Banner, FailureText } from '../../widgets/display/states.tsx'
import { texts } from './texts.ts'

export interface ShopConsumersSwitch {
  /** Undefined if the group does not belong to a running sample shop. */
  readonly isReading: boolean | undefined
  readonly failure: Failure | undefined
  readonly isChanging: boolean
  readonly change: (isReading: boolean) => void
}

/** Pauses and resumes the sample shop's consumers, if the group belongs to the shop. */
export function useShopConsumers(connection: string, group: string): ShopConsumersSwitch {
  const { data: shop } = useLatest('sampleShop.watch', { connection })
  const [state, setState] = useState<{ failure: Failure | undefined; isChanging: boolean }>(idle)
  const change = async (isReading: boolean) => {
    setState({ failure: undefined, isChanging: true })
    try {
      await bridge.call('sampleShop.read', { connection, isReading })
      setState(idle)
    } catch (error) {
      setState({ failure: failureOf(error), isChanging: false })
    }
  }
  const belongsToShop = shop?.state === 'running' && shop.groups.includes(group)
  return { ...state, isReading: belongsToShop ? shop.isReading : undefined, change: isReading => void change(isReading) }
}

const idle = { failure: undefined, isChanging: false }

export const ShopSwitch = ({ shop }: { readonly shop: ShopConsumersSwitch }) => (
  <>
    {shop.failure !== undefined && <FailureText failure={shop.failure} />}
    <Button disabled={shop.isChanging} onClick={() => shop.change(shop.isReading !== true)}>
      {shop.isReading === true ? texts.shop.pause : texts.shop.resume}
    </Button>
  </>
)

/** Explains that the group has no members because the sample shop is paused. */
export function PausedShopBanner(props: { readonly connection: string; readonly group: string }) {
  const shop = useShopConsumers(props.connection, props.group)
  if (shop.isReading !== false) return null
  return (
    <Banner tone="info" actions={<ShopSwitch shop={shop} />}>
      {texts.shop.paused}
    </Banner>
  )
}
