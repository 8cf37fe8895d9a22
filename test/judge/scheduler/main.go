// Asks the filter plugins of Kubernetes' own scheduler where a Pod may go. It reads questions on standard input, each a
// JSON object as below, and answers each with a line: by Node, the plugins that refuse the Pod there, or [].
// Nothing is asked of an API server: what informers would tell is in the question.
package main

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"time"

	v1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"
	fwk "k8s.io/kube-scheduler/framework"
	"k8s.io/kubernetes/pkg/scheduler/apis/config"
	"k8s.io/kubernetes/pkg/scheduler/apis/config/latest"
	schedulercache "k8s.io/kubernetes/pkg/scheduler/backend/cache"
	"k8s.io/kubernetes/pkg/scheduler/framework"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/names"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/nodevolumelimits"
	frameworkruntime "k8s.io/kubernetes/pkg/scheduler/framework/runtime"
	"k8s.io/kubernetes/pkg/scheduler/metrics"
)

type question struct {
	Pod   *v1.Pod    `json:"pod"`
	Nodes []*v1.Node `json:"nodes"`
	// Each is on one of the Nodes.
	Pods           []*v1.Pod                   `json:"pods"`
	Namespaces     []*v1.Namespace             `json:"namespaces"`
	Claims         []*v1.PersistentVolumeClaim `json:"claims"`
	Volumes        []*v1.PersistentVolume      `json:"volumes"`
	StorageClasses []*storagev1.StorageClass   `json:"storageClasses"`
	CSINodes       []*storagev1.CSINode        `json:"csiNodes"`
}

// What a Pod and a Node are not judged by: whether the Node is cordoned, and devices, which Slipway does not place.
var leftOut = []string{names.NodeUnschedulable, names.DynamicResources, names.DefaultPreemption}

func main() {
	if err := answerAll(os.Stdin, os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func answerAll(from io.Reader, to io.Writer) error {
	metrics.Register()
	configuration, err := latest.Default()
	if err != nil {
		return err
	}
	profile := &configuration.Profiles[0]
	enabled := &profile.Plugins.MultiPoint.Enabled
	*enabled = slices.DeleteFunc(*enabled, func(plugin config.Plugin) bool { return slices.Contains(leftOut, plugin.Name) })

	questions := json.NewDecoder(bufio.NewReader(from))
	answers := bufio.NewWriter(to)
	for number := 1; ; number++ {
		var asked question
		if err := questions.Decode(&asked); errors.Is(err, io.EOF) {
			return answers.Flush()
		} else if err != nil {
			return fmt.Errorf("question %d: %w", number, err)
		}
		answer, err := judge(asked, profile)
		if err != nil {
			return fmt.Errorf("question %d: %w", number, err)
		}
		if err := json.NewEncoder(answers).Encode(answer); err != nil {
			return err
		}
	}
}

func judge(asked question, profile *config.KubeSchedulerProfile) (map[string][]string, error) {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	snapshot := schedulercache.NewSnapshot(asked.Pods, asked.Nodes)
	factory := informersWith(asked)
	scheduler, err := frameworkruntime.NewFramework(ctx, plugins.NewInTreeRegistry(), profile,
		frameworkruntime.WithInformerFactory(factory),
		frameworkruntime.WithSharedCSIManager(nodevolumelimits.NewCSIManager(factory.Storage().V1().CSINodes().Lister())),
		frameworkruntime.WithSnapshotSharedLister(snapshot))
	if err != nil {
		return nil, err
	}
	state := framework.NewCycleState()
	allowed, status, choosers := scheduler.RunPreFilterPlugins(ctx, state, asked.Pod)
	if status.Code() == fwk.Error {
		return nil, status.AsError()
	}
	answer := map[string][]string{}
	for _, node := range asked.Nodes {
		refusing := sets.New[string]()
		if !status.IsSuccess() && status.Plugin() != "" {
			refusing.Insert(status.Plugin())
		} else if !allowed.AllNodes() && !allowed.NodeNames.Has(node.Name) {
			refusing = refusing.Union(choosers)
		}
		// After a refusal of all Nodes the plugins are not prepared for single ones.
		if status.IsSuccess() {
			if err := filter(ctx, scheduler, state.Clone(), asked.Pod, snapshot, node.Name, refusing); err != nil {
				return nil, err
			}
		}
		answer[node.Name] = sets.List(refusing)
	}
	return answer, nil
}

// The scheduler stops at the first plugin that refuses: it is asked again without those that have.
func filter(ctx context.Context, scheduler framework.Framework, state fwk.CycleState, pod *v1.Pod, snapshot *schedulercache.Snapshot, name string, refusing sets.Set[string]) error {
	node, err := snapshot.Get(name)
	if err != nil {
		return err
	}
	for {
		status := scheduler.RunFilterPlugins(ctx, state, pod, node)
		if status.IsSuccess() {
			return nil
		}
		if !status.IsRejected() {
			return status.AsError()
		}
		refusing.Insert(status.Plugin())
		state.SetSkipFilterPlugins(state.GetSkipFilterPlugins().Union(sets.New(status.Plugin())))
	}
}

func informersWith(asked question) informers.SharedInformerFactory {
	factory := informers.NewSharedInformerFactory(nil, 0)
	tell(factory, &v1.Pod{}, asked.Pods)
	tell(factory, &v1.Node{}, asked.Nodes)
	tell(factory, &v1.Namespace{}, asked.Namespaces)
	tell(factory, &v1.PersistentVolumeClaim{}, asked.Claims)
	tell(factory, &v1.PersistentVolume{}, asked.Volumes)
	tell(factory, &storagev1.StorageClass{}, asked.StorageClasses)
	tell(factory, &storagev1.CSINode{}, asked.CSINodes)
	return factory
}

// An informer that has told everything before it is asked.
type toldInformer struct{ cache.SharedIndexInformer }

func (informer toldInformer) AddEventHandler(handler cache.ResourceEventHandler) (cache.ResourceEventHandlerRegistration, error) {
	for _, object := range informer.GetStore().List() {
		handler.OnAdd(object, true)
	}
	return nil, nil
}

func tell[T runtime.Object](factory informers.SharedInformerFactory, kind T, objects []T) {
	factory.InformerFor(kind, func(kubernetes.Interface, time.Duration) cache.SharedIndexInformer {
		indexers := cache.Indexers{cache.NamespaceIndex: cache.MetaNamespaceIndexFunc}
		informer := toldInformer{cache.NewSharedIndexInformer(&cache.ListWatch{}, kind, 0, indexers)}
		for _, object := range objects {
			_ = informer.GetIndexer().Add(object)
		}
		return informer
	})
}
