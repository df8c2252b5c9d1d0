/** The same images by `docker build`, for people who have Docker: from the same list, by the same script. */
import { IMAGES, type ImageSpec, labelsOf, NONROOT } from './product.ts';

export function renderDockerfile(version: string, nodeVersion: string): string {
  return `# Generated from scripts/src/images/product.ts by npm run generate: docker build --target operator|agent .
# npm run images builds the same root file systems without Docker, as an OCI layout with digests that stay.
FROM --platform=$BUILDPLATFORM docker.io/library/node:${nodeVersion}-trixie AS build
WORKDIR /source
COPY . .
RUN npm ci
ARG TARGETARCH
RUN node scripts/src/images/main.ts --arch $TARGETARCH --roots /roots
${IMAGES.map((image) => stage(image, version)).join('')}`;
}

function stage(image: ImageSpec, version: string): string {
  const labels = Object.entries(labelsOf(image, version)).map(
    ([key, value]) => `LABEL ${key}=${JSON.stringify(value)}`,
  );
  return `
FROM scratch AS ${image.name}
COPY --from=build /roots/${image.name}/ /
ENV PATH=/radondb NODE_ENV=production
USER ${NONROOT.id}:${NONROOT.id}
WORKDIR /
${labels.join('\n')}
ENTRYPOINT ${JSON.stringify(image.entrypoint)}
CMD ${JSON.stringify(image.cmd)}
`;
}
