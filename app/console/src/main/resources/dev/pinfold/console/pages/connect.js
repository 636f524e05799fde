// Examples that connect clients to the service. The acceptance tests run them as they are shown.

import { html } from '../lit-html/lit-html.js'
import { session } from '../core/api.js'
import { link } from '../core/place.js'
import { t } from '../core/text.js'
import { address, card, command, copyable, heading, quiet, snippet } from '../parts/bits.js'
import { pinningUrl, UNKNOWN_URL } from '../parts/endpoint.js'
import { live } from '../parts/live.js'
import { createButton } from '../parts/tokens.js'

const helia = url => `import { Configuration, RemotePinningServiceClient } from '@ipfs-shipyard/pinning-service-client'
import { multiaddr } from '@multiformats/multiaddr'

const service = new RemotePinningServiceClient(new Configuration({
  endpointUrl: '${url.replaceAll("'", '%27')}',
  accessToken: process.env.PINFOLD_TOKEN
}))

export async function pinRemotely (helia, cid, name) {
  const origins = helia.libp2p.getMultiaddrs().slice(0, 20).map(String)
  let request = await service.pinsPost({ pin: { cid: cid.toString(), name, origins } })
  // One connection is enough, and the service may reach the origins by itself.
  await Promise.allSettled(request.delegates.map(peer => helia.libp2p.dial(multiaddr(peer))))
  while (request.status === 'queued' || request.status === 'pinning') {
    await new Promise(resolve => setTimeout(resolve, 1000))
    request = await service.pinsRequestidGet({ requestid: request.requestid })
  }
  if (request.status === 'failed') throw new Error(\`cannot pin \${cid}: \${JSON.stringify(request.info)}\`)
  return request
}`

const TUS = `import { Upload } from 'tus-js-client'

export const upload = (file, signedUrl) => new Promise((resolve, reject) => new Upload(file, {
  endpoint: signedUrl,
  metadata: { filename: file.name },
  retryDelays: [1000, 2000, ...Array(60).fill(5000)],
  onSuccess: ({ lastResponse }) => resolve(lastResponse.getHeader('Pinfold-Cid')),
  onError: reject
}).start())`

const step = (words, ...content) => html`<p>${words}</p>${content}`

const uploads = url => html`
  ${card(t('connect.http'), step(t('connect.http.how'), command`curl -H "Authorization: Bearer $PINFOLD_TOKEN" -F file=@photo.jpg ${`${url}/v1/uploads`}`))}
  ${card(t('connect.browser'), [
    step(t('connect.browser.sign'),
      command`curl -H "Authorization: Bearer $PINFOLD_TOKEN" --json '{"bytes_max": 104857600, "expires_in": "10m"}' ${`${url}/v1/upload-urls`}`),
    step(t('connect.browser.upload'), snippet('upload.js', TUS))
  ])}`

export default async () => {
  const url = await pinningUrl()
  return html`
    ${heading(t('connect'), html`<a href=${link('tokens')}>${t('tokens')}</a>`, createButton(session().owner, 'primary'))}
    ${card(t('connect.endpoint'), [
      url === UNKNOWN_URL ? html`<p class="notice">${t('connect.unknown')}</p>` : copyable(url),
      step(t('connect.token'), command`export PINFOLD_TOKEN=YOUR_TOKEN`)
    ])}
    ${card(t('connect.kubo'), [
      step(t('connect.kubo.add'), command`ipfs pin remote service add pinfold ${url} "$PINFOLD_TOKEN"`),
      step(t('connect.kubo.pin'), command`ipfs pin remote add --service=pinfold --name=photo "$(ipfs add -Q photo.jpg)"`, command`ipfs pin remote ls --service=pinfold`),
      quiet(t('connect.desktop'))
    ])}
    ${card('Helia', [
      command`npm install @ipfs-shipyard/pinning-service-client @multiformats/multiaddr`,
      step(t('connect.helia'), snippet('pin.js', helia(url)))
    ])}
    ${live('uploads', ({ enabled }) => enabled ? uploads(url === UNKNOWN_URL ? address() : url) : '', { seconds: 300 })}`
}
