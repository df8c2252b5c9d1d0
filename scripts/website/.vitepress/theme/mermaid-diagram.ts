// Mermaid's own bundle is copied into the site, and only pages with a diagram load it.
import mermaidUrl from '@mermaid-js/tiny/dist/mermaid.tiny.js?url';
import { defineComponent, h, onMounted, ref, useId, type VNode } from 'vue';

declare const mermaid: {
  initialize(config: object): void;
  render(id: string, source: string): Promise<{ svg: string }>;
};

let loading: Promise<unknown> | undefined;

function loadMermaid(): Promise<unknown> {
  loading ??= new Promise((onload, onerror) => {
    const script = document.createElement('script');
    document.head.append(Object.assign(script, { src: mermaidUrl, onload, onerror }));
  });
  return loading;
}

/** Shows the diagram's source until it is drawn. The `source` property is URL-encoded. */
export const MermaidDiagram = defineComponent({
  props: { source: { type: String, required: true } },
  setup(props): () => VNode {
    const id = `diagram-${useId()}`;
    const source = decodeURIComponent(props.source);
    const svg = ref<string>();
    onMounted(async () => {
      await loadMermaid();
      mermaid.initialize({ startOnLoad: false, sequence: { wrap: true, width: 220 } });
      svg.value = (await mermaid.render(id, source)).svg;
    });
    return () =>
      svg.value === undefined
        ? h('pre', { class: 'diagram' }, source)
        : h('div', { class: 'diagram', innerHTML: svg.value });
  },
});
